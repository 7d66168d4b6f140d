// Package handover checks the Shutdown of the counter and of the causal store, for
// Tenet's own tests. Both wait for a peer to confirm their updates, or log a warning.
package handover

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// timeout is how long Shutdown waits for a peer that is connected.
const timeout = 5 * time.Second

// Log receives the warning of the service on a host.
type Log struct {
	Host    *host.Host
	warning atomic.Pointer[warning]
}

// warning is the moment at which a handover has failed.
type warning struct {
	at    time.Time
	peers map[machine.NodeID]transport.PeerStats
	// failed says that the host has stopped, or the node has lost its storage.
	failed bool
}

// Logger returns the logger for the service.
func (l *Log) Logger() *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

// Write implements io.Writer.
func (l *Log) Write(line []byte) (int, error) {
	if !bytes.Contains(line, []byte("no peer has confirmed")) {
		return len(line), nil
	}
	failed := l.Host.Err() != nil || bytes.Contains(line, []byte(causal.ErrLost.Error()))
	l.warning.Store(&warning{l.Host.Scheduler().Now(), l.Host.Peers(), failed})
	return len(line), nil
}

// Warned reports whether the service has given up its handover.
func (l *Log) Warned() bool { return l.warning.Load() != nil }

// Check calls shutdown, and returns an error if that fails, or gives up without a cause.
func (l *Log) Check(ctx context.Context, shutdown func(context.Context) error) error {
	begun := l.Host.Scheduler().Now()
	err := shutdown(ctx)
	w := l.warning.Load()
	if w == nil || w.failed || w.at.Sub(begun) >= timeout || endedBy(ctx, w.at) {
		return err
	}
	for _, peer := range w.peers {
		if peer.Connected && peer.Since.Before(begun) {
			return fmt.Errorf("its Shutdown gives up the handover after %v, although a peer is connected", w.at.Sub(begun))
		}
	}
	return err
}

// endedBy reports whether ctx may have ended by the time t.
func endedBy(ctx context.Context, t time.Time) bool {
	deadline, has := ctx.Deadline()
	return has && !t.Before(deadline) || errors.Is(ctx.Err(), context.Canceled)
}

// Package binding reports a node that listens at a loopback address by mistake.
//
// Such a node can dial its peers, so its own connections look healthy.
package binding

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/internal/lookup"
)

// interval is the time between two checks. Peers can connect before the first one.
const interval = 5 * time.Second

// Peer is another node of the cluster.
type Peer struct {
	Address string
	// Inbound means that its connection to this node is up.
	Inbound bool
}

// Config connects a Watcher to its host.
type Config struct {
	Listener lookup.Listener
	Peers    func() []Peer
	Logger   *slog.Logger
}

// Watcher is safe for concurrent use. The zero value reports nothing.
type Watcher struct {
	problem atomic.Pointer[string]
	// reachable means that a peer on another machine has connected, as through a proxy.
	// Only check uses it.
	reachable bool
}

// Start checks in the background, if the address is suspect.
func (w *Watcher) Start(life *lifecycle.Lifecycle, c Config) {
	if c.Listener.LoopbackByName() {
		life.Every(interval, func() { w.check(life.Context(), c) })
	}
}

func (w *Watcher) check(ctx context.Context, c Config) {
	if w.reachable {
		return
	}
	excluded := ""
	for _, peer := range c.Peers() {
		if lookup.Elsewhere(ctx, peer.Address) {
			w.reachable = w.reachable || peer.Inbound
			excluded = peer.Address
		}
	}
	if w.reachable || excluded == "" {
		w.problem.Store(nil)
		return
	}
	problem := c.Listener.Problem(excluded)
	if w.problem.Swap(&problem) == nil {
		c.Logger.Warn(problem)
	}
}

// Problems returns the report, if there is one.
func (w *Watcher) Problems() []string {
	if problem := w.problem.Load(); problem != nil {
		return []string{*problem}
	}
	return nil
}

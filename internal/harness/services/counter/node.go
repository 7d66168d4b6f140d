// Package counter describes package counter/group to the drivers, for Tenet's own
// tests. It checks the bounds of each value, that the nodes converge to a sum that
// counts each call once, and that no right is lost.
package counter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

// Description is the counter.
var Description = &service.Description{
	Name: "counter", Settings: []service.Setting{service.Choice("counter", "growing signed bounded")},
	Membership: service.Configured, Start: start,
	New: func(r *service.Run) *service.Workload { return newWorkload(r).hooks() },
	Mistakes: []func(*service.Process){func(p *service.Process) {
		if bounded(p.Settings) {
			p.Settings["counter"] = "signed"
		} else {
			p.Settings["counter"] = "bounded"
		}
	}},
	Errors: []error{counter.ErrRights, counter.ErrRetired, counter.ErrOverflow},
	API:    []any{(*group.Counter)(nil)},
}

func bounded(s service.Settings) bool { return s.Setting("counter") == "bounded" }

type node struct {
	*group.Counter
	host *host.Host
	// announced is the last argument of Config.Changed, and repeated says that one
	// was no change.
	announced atomic.Int64
	repeated  atomic.Bool
	// warning is nil unless Shutdown has logged a failed handover.
	warning atomic.Pointer[warning]
}

func start(p *service.Process) (service.Node, error) {
	config := p.HostConfig()
	config.MembersChange = true
	h, err := host.Open(config)
	if err != nil {
		return nil, err
	}
	n := &node{host: h}
	n.Counter, err = group.Start(h, group.Config{
		Bounded: bounded(p.Settings), Interval: p.Settings.Duration("election-timeout") / 5, Changed: n.changed,
		Logger: slog.New(slog.NewTextHandler(n, nil)),
	})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return n, nil
}

func (n *node) changed(value int64) {
	if n.announced.Swap(value) == value {
		n.repeated.Store(true)
	}
}

func (n *node) Health(context.Context) error {
	return cmp.Or(n.Err(), service.Problems(n.host.Problems()))
}

// handOverTimeout is how long Shutdown waits for a peer that is connected.
const handOverTimeout = 5 * time.Second

// warning is the moment at which a handover has failed.
type warning struct {
	at     time.Time
	peers  map[machine.NodeID]transport.PeerStats
	failed bool // the host
}

// Write receives the counter's log.
func (n *node) Write(line []byte) (int, error) {
	n.warning.Store(&warning{n.host.Scheduler().Now(), n.host.Peers(), n.host.Err() != nil})
	return len(line), nil
}

// check returns an error if a Shutdown that began at a time had no cause to give up.
func (w *warning) check(ctx context.Context, begun time.Time) error {
	if deadline, _ := ctx.Deadline(); w == nil || w.failed || !w.at.Before(deadline) || w.at.Sub(begun) >= handOverTimeout {
		return nil
	}
	for _, peer := range w.peers {
		if peer.Connected && peer.Since.Before(begun) {
			return fmt.Errorf("its Shutdown gives up the handover after %v, although a peer is connected", w.at.Sub(begun))
		}
	}
	return nil
}

// Shutdown also checks the handover, and that the stopped counter refuses calls.
func (n *node) Shutdown(ctx context.Context) error {
	begun := n.host.Scheduler().Now()
	err := n.Counter.Shutdown(ctx)
	if late := n.Add(context.Background(), 1); !errors.Is(late, host.ErrClosed) || !errors.Is(late, machine.ErrNotApplied) || n.Err() == nil {
		return fmt.Errorf("after Shutdown, Add returns %w and Err returns %w", late, n.Err())
	}
	n.Close() // as a deferred call does
	return cmp.Or(n.warning.Load().check(ctx, begun), err)
}

type gift struct {
	To     machine.NodeID
	Amount int64
}

// state is all that a node tells. It is no snapshot.
type state struct {
	Value, Rights, Announced int64
	Retired, Repeated        bool
}

// Add adds to the counter.
var Add = service.NewOp("counter.Add", func(ctx context.Context, n *node, amount int64) (service.None, error) {
	return service.None{}, n.Add(ctx, amount)
})

var (
	give = service.NewOp("counter.Give", func(ctx context.Context, n *node, g gift) (service.None, error) {
		return service.None{}, n.Give(ctx, g.To, g.Amount)
	})
	retire = service.NewOp("counter.Retire", func(ctx context.Context, n *node, heir machine.NodeID) (service.None, error) {
		return service.None{}, n.Retire(ctx, heir)
	})
	look = service.NewOp("counter.Value", func(ctx context.Context, n *node, _ service.None) (state, error) {
		value, valueErr := n.Value(ctx)
		rights, rightsErr := n.Rights(ctx)
		retired, retiredErr := n.Retired(ctx)
		return state{value, rights, n.announced.Load(), retired, n.repeated.Load()}, cmp.Or(valueErr, rightsErr, retiredErr)
	})
)

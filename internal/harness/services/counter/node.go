// Package counter describes package counter/group to the drivers, for Tenet's own
// tests. It checks the bounds of each value, that the nodes converge to a sum that
// counts each call once, and that no right is lost.
//
// Its step rules check that only durable versions are exposed, and that
// Shutdown reaches a peer, or warns for a cause.
package counter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/handover"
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
	// announced is the last argument of Config.Changed, and repeated says that one
	// was no change.
	announced atomic.Int64
	repeated  atomic.Bool
	log       handover.Log
}

func start(p *service.Process) (service.Node, error) {
	config := p.HostConfig()
	config.MembersChange = true
	h, err := host.Open(config)
	if err != nil {
		return nil, err
	}
	n := &node{log: handover.Log{Host: h}}
	n.Counter, err = group.Start(h, group.Config{
		Bounded: bounded(p.Settings), Interval: p.Settings.Duration("election-timeout") / 5, Changed: n.changed,
		Logger: n.log.Logger(),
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

func (n *node) Health(ctx context.Context) error {
	return service.Healthy(n.Counter.Health(ctx))
}

// Shutdown also checks the handover, and that the stopped counter refuses calls.
func (n *node) Shutdown(ctx context.Context) error {
	err := n.log.Check(ctx, n.Counter.Shutdown)
	if late := n.Add(context.Background(), 1); !errors.Is(late, host.ErrClosed) || !errors.Is(late, machine.ErrNotApplied) || n.Err() == nil {
		return fmt.Errorf("after Shutdown, Add returns %w and Err returns %w", late, n.Err())
	}
	n.Close() // as a deferred call does
	return err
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

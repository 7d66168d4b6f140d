// Package counters describes package counter/named/group to the drivers, for
// Tenet's own tests. It checks that each update counts once, that nothing is
// oversold, that no right is lost, and that expired counters are deleted.
package counters

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/machine"
)

// Description is the counters by name.
var Description = &service.Description{
	Name: "counters", Membership: service.Agreed, Start: start, Dial: dial, DialsAll: true, New: newWorkload,
	Settings: []service.Setting{service.Choice("think", "2s 2s 2s 600ms 200ms")}, // each update costs a sync at every node
	Errors:   []error{group.ErrSoldOut, group.ErrExpired, group.ErrLimit},
	API:      []any{(*group.Counters)(nil), (*group.Client)(nil)},
}

// System is the counters in the simulator.
var System = hosted.System(Description)

type node struct{ *group.Counters }

func start(p *service.Process) (service.Node, error) {
	config := p.HostConfig()
	config.Dynamic = true
	h, err := host.Open(config)
	if err != nil {
		return nil, err
	}
	c, err := group.Start(h, group.Config{Interval: p.Settings.Duration("election-timeout") / 5, Logger: config.Logger})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return node{c}, nil
}

func (n node) Health(ctx context.Context) error { return service.Healthy(n.Counters.Health(ctx)) }

func dial(_ context.Context, p *service.Process) (service.Remote, error) {
	return group.NewClient(group.ClientConfig{Addresses: p.Addresses(), Cluster: p.Config.Cluster, Network: p.Config.Network})
}

// api is what a node and a remote client share.
type api interface {
	Add(context.Context, group.Key, int64) (int64, error)
	AddReplicated(context.Context, group.Key, int64) (int64, error)
	Value(context.Context, group.Key) (int64, error)
}

type addition struct {
	Key        group.Key
	Amount     int64
	Replicated bool
}

// change is the steps of a membership change, in order.
type change struct {
	Evict  []machine.NodeID
	Add    map[machine.NodeID]string
	Remove []machine.NodeID
}

var (
	add = service.NewOp("counters.Add", func(ctx context.Context, n api, a addition) (int64, error) {
		if a.Replicated {
			return n.AddReplicated(ctx, a.Key, a.Amount)
		}
		return n.Add(ctx, a.Key, a.Amount)
	})
	read = service.NewOp("counters.Value", func(ctx context.Context, n api, k group.Key) (int64, error) { return n.Value(ctx, k) })
	size = service.NewOp("counters.Len", func(ctx context.Context, n node, _ service.None) (int, error) { return n.Len(ctx) })
	list = service.NewOp("counters.Members", func(ctx context.Context, n node, _ service.None) ([]machine.NodeID, error) {
		members, err := n.Members(ctx)
		return slices.Sorted(maps.Keys(members)), err
	})
	reconfigure = service.NewOp("counters.Change", func(ctx context.Context, n node, c change) (_ service.None, err error) {
		for _, id := range c.Evict {
			err = errors.Join(err, n.Evict(ctx, id))
		}
		for _, id := range slices.Sorted(maps.Keys(c.Add)) {
			err = errors.Join(err, n.AddMember(ctx, id, c.Add[id]))
		}
		for _, id := range c.Remove {
			err = errors.Join(err, n.RemoveMember(ctx, id))
		}
		return service.None{}, err
	})
)

// Package counter describes package counter/group to the drivers, for Tenet's own
// tests. It checks the bounds of each value, that the nodes converge to a sum that
// counts each call once, and that no right is lost.
package counter

import (
	"cmp"
	"context"
	"errors"

	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/machine"
)

// Description is the counter.
var Description = &service.Description{
	Name: "counter", Settings: []service.Setting{service.Choice("counter", "growing signed bounded")},
	Membership: service.Configured, Start: start, New: newWorkload,
	API: []any{(*group.Counter)(nil)},
}

// System is the counter in the simulator.
var System = hosted.System(Description)

type node struct {
	*group.Counter
	host *host.Host
}

func start(p *service.Process) (service.Node, error) {
	config := p.HostConfig()
	config.MembersChange = true
	h, err := host.Open(config)
	if err != nil {
		return nil, err
	}
	c, err := group.Start(h, group.Config{Bounded: p.Settings.Setting("counter") == "bounded", Interval: p.Settings.Duration("election-timeout") / 5})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return node{c, h}, nil
}

func (n node) Health(context.Context) error {
	return cmp.Or(n.Err(), service.Problems(n.host.Problems()))
}

type gift struct {
	To     machine.NodeID
	Amount int64
}

var (
	add = service.NewOp("counter.Add", func(ctx context.Context, n node, amount int64) (service.None, error) {
		return service.None{}, n.Add(ctx, amount)
	})
	give = service.NewOp("counter.Give", func(ctx context.Context, n node, g gift) (service.None, error) {
		return service.None{}, n.Give(ctx, g.To, g.Amount)
	})
	value  = service.NewOp("counter.Value", func(ctx context.Context, n node, _ service.None) (int64, error) { return n.Value(ctx) })
	rights = service.NewOp("counter.Rights", func(ctx context.Context, n node, _ service.None) (int64, error) { return n.Rights(ctx) })
)

package weak

import (
	"cmp"
	"context"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/handover"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// CausalDescription is package kv/causal/group. It checks causal consistency and
// convergence, for sessions that move between nodes and for clients that stay at one.
var CausalDescription = &service.Description{
	Name: "causal",
	Settings: []service.Setting{
		service.Tuning("message-bytes", "0 64 256"), service.Tuning("log-bytes", "0 128 2048"), service.Tuning("hold-bytes", "0 0 512 10000"),
	},
	Membership: service.Agreed, Start: startCausal, New: newCausalWorkload,
	API: []any{(*group.Store)(nil)},
}

type causalNode struct {
	*group.Store
	log *handover.Log
}

func startCausal(p *service.Process) (service.Node, error) {
	s, election := p.Settings, p.Settings.Duration("election-timeout")
	return onHost(p, func(h *host.Host) (service.Node, error) {
		log := &handover.Log{Host: h}
		store, err := group.Start(h, group.Config{
			Interval: election / 5, Patience: 2 * election, Logger: log.Logger(),
			MessageBytes: s.Int("message-bytes"), LogBytes: s.Int("log-bytes"), HoldBytes: s.Int("hold-bytes"),
		})
		return causalNode{store, log}, err
	})
}

func (n causalNode) Health(ctx context.Context) error {
	return service.Healthy(n.Store.Health(ctx))
}

func (n causalNode) Shutdown(ctx context.Context) error {
	defer n.Close()
	err := n.log.Check(ctx, n.Store.Shutdown)
	return cmp.Or(refusesCalls(n.Store, n.Err()), err)
}

type parties struct{ Leave, Stay []machine.NodeID }

var (
	allValues = newOp("causal.Values", func(ctx context.Context, n causalNode, _ kv.Write, r *Response) error {
		updates, err := n.Values(ctx)
		for i, u := range updates {
			if i == 0 || u.Key != updates[i-1].Key {
				r.Keys, r.All = append(r.Keys, u.Key), append(r.All, nil)
			}
			last := len(r.All) - 1
			r.All[last] = append(r.All[last], u.Value)
		}
		return err
	})
	setPeers = service.NewOp("causal.SetPeers", func(ctx context.Context, n causalNode, peers replicated.Peers) (service.None, error) {
		return service.None{}, n.SetPeers(ctx, peers)
	})
	handOver = service.NewOp("causal.HandOver", func(ctx context.Context, n causalNode, p parties) (service.None, error) {
		return service.None{}, n.HandOver(ctx, p.Leave, p.Stay)
	})
)

// Package benor describes package benor/group to the drivers, for Tenet's own tests.
// Package decision has the workload.
//
// Its step rules check that votes are durable, and follow from a quorum.
package benor

import (
	"context"
	"strconv"

	"github.com/tenet-go/tenet/benor/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/decision"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/machine"
)

// Description is Ben-Or's protocol, with many decisions on each host.
var Description = &service.Description{
	Name: "benor", Settings: decision.Settings, Start: protocol.Start, New: protocol.New,
	API: []any{(*group.Decision)(nil)},
}

// System is Ben-Or's protocol in the simulator.
var System = &sim.System{
	Name: Description.Name, Description: Description, Faults: []string{"corruption", "unmounted"}, Coarse: []string{"overload"},
	New: func(w *sim.World) sim.Service {
		s := hosted.Service(w.Describe(Description))
		s.Watch = steps.Watch(w, func(n *steps.Node) steps.Rules { return newRules(n, w.Int("nodes")) })
		return s
	},
}

var protocol = decision.Protocol{
	Noun: "decisions", Values: []string{"false", "true"}, Open: open,
	Roles: func(nodes []machine.NodeID, _ int) (proposers, voters []machine.NodeID) { return nodes, nodes },
}

type instance struct{ decision *group.Decision }

func open(p *service.Process, h *host.Host, id int) (decision.Instance, error) {
	d, err := group.Start(h, group.Config{ID: uint64(id), ResendInterval: p.Settings.Duration("election-timeout") / 5})
	return instance{d}, err
}

func (i instance) Propose(ctx context.Context, value string) (string, error) {
	yes, err := i.decision.Propose(ctx, value == "true")
	return strconv.FormatBool(yes), err
}

func (i instance) Close() { i.decision.Close() }

func (i instance) Health(ctx context.Context) error {
	select {
	case <-i.decision.Done():
		return i.decision.Err()
	default:
		return service.Healthy(i.decision.Health(ctx))
	}
}

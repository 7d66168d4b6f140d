package systems

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/benor/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/sim"
)

// BenOr is package benor/group, with many decisions on each host. It checks
// agreement, validity, and that each node learns each decision.
var BenOr = &sim.System{
	Name:   "benor",
	Faults: []string{"corruption"},
	New: func(w *sim.World) sim.Service {
		r := &benorRun{hosted: newHosted[[]*group.Decision](w), proposals: map[benorValue]int{}, results: map[benorValue]bool{}}
		return r.service(func(_ *sim.Process, h *host.Host) (all []*group.Decision, err error) {
			all = make([]*group.Decision, benorDecisions)
			for i := 0; i < len(all) && err == nil; i++ {
				all[i], err = group.Start(h, group.Config{ID: uint64(i), ResendInterval: w.Duration("election-timeout") / 5})
			}
			return all, err
		}, r.operate, r.check)
	},
}

// Every benorPeriod, the clients turn to the next decision.
const benorDecisions, benorPeriod = 10, 2 * time.Second

type benorRun struct {
	*hosted[[]*group.Decision]
	proposals map[benorValue]int // calls that may have had an effect
	results   map[benorValue]bool
}

type benorValue struct {
	decision int
	yes      bool
}

// operate waits for the next period, so that nodes propose concurrently.
func (r *benorRun) operate(ctx context.Context, p *sim.Process, all []*group.Decision) error {
	next := r.w.Elapsed()/benorPeriod + 1
	p.Sleep(next*benorPeriod - r.w.Elapsed())
	return r.propose(ctx, all, benorValue{int(next) % benorDecisions, p.Rand().IntN(2) == 0})
}

func (r *benorRun) propose(ctx context.Context, all []*group.Decision, v benorValue) error {
	r.proposals[v]++
	yes, err := all[v.decision].Propose(ctx, v.yes)
	switch result := (benorValue{v.decision, yes}); {
	case r.notApplied(err):
		if r.proposals[v]--; r.proposals[v] == 0 && r.results[v] {
			r.w.Failf(notAppliedIsTrue, "decision %d is %t, but its only proposal returns: %v", v.decision, v.yes, err)
		}
	case err != nil:
	case r.results[benorValue{v.decision, !yes}]:
		r.w.Failf("agreement", "decision %d is both true and false", v.decision)
	case r.proposals[result] == 0:
		r.w.Failf("validity", "decision %d is %t, which no node proposed", v.decision, yes)
	default:
		r.results[result] = true
	}
	return err
}

// check proposes the opposite of each known result at each node.
func (r *benorRun) check() {
	for i := range benorDecisions {
		r.w.Eventually(func() error {
			return r.everywhere(func(ctx context.Context, all []*group.Decision) error {
				return r.propose(ctx, all, benorValue{i, r.results[benorValue{i, false}]})
			})
		})
	}
}

package evidence

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/digits"
)

func (c *climb) simulations(ctx context.Context) {
	if !c.wants(checkSimulation) {
		return
	}
	if c.Simulator != nil && !c.skipped(ctx, 4, rungNames[4]) {
		begin := time.Now()
		r := c.Simulator(ctx, c.Options)
		r.Rung, r.Name = 4, rungNames[4]
		c.add(begin, r)
	} else if c.Simulator == nil && len(c.Simulated.Runs) == 0 {
		c.missing(4)
	}
	for i := range c.Simulated.Runs {
		if !c.skipped(ctx, 4, rungNames[4]) {
			c.simulation(ctx, &c.Simulated.Runs[i])
		}
	}
}

// simulation simulates clusters.
func (c *climb) simulation(ctx context.Context, s *Simulation) {
	begin := time.Now()
	what := strings.Join(append([]string{c.Name}, s.Flags...), " ")
	r := Rung{Rung: 4, Name: rungNames[4], Outcome: Holds}
	o := s.Options(&c.Options)
	o.Progress = func(t *walk.Totals) {
		c.Say("simulation of %s: %s of %s runs", what, digits.Grouped(t.Runs), digits.Grouped(o.Runs))
	}
	t, operations, err := c.Simulate(ctx, s.Flags, o)
	switch {
	case err != nil && (t == nil || ctx.Err() == nil):
		r.Outcome, r.Result = Undecided, err.Error()
	case t.Violation != nil:
		c.Say("simulation of %s: shrinking the schedule", what)
		system, _ := c.SimulatedSystem(s.Flags...) // Simulate has made the same system without an error
		c.violation(&r, system, &walk.Shrink(ctx, system, t.Violation).Violation)
	case t.Runs < o.Runs:
		r.Outcome, r.Result = Undecided, fmt.Sprintf("interrupted after %d runs", t.Runs)
	default:
		reached := len(t.Reached) - len(t.Unreached())
		asked := ""
		if operations != nil {
			asked = fmt.Sprintf("%s operations (%s with a result), ", digits.Grouped(operations.Asked), digits.Grouped(operations.Answered))
		}
		r.Result = fmt.Sprintf("%s runs of %s from seed %d, %s events, %s%s faults of %d kinds; live after healing; %d of %d reachability goals reached",
			digits.Grouped(t.Runs), what, o.Seed, digits.Grouped(t.Events+t.Healed), asked, digits.Grouped(t.Faults.Total()), kindsSeen(t), reached, len(t.Reached))
		r.Figures = Figures{
			"runs": t.Runs, "events": t.Events, "healed": t.Healed, "faults": Faults(t), "seed": o.Seed, "unreached": t.Unreached(),
		}
		if operations != nil {
			r.Figures["operations"] = operations
		}
	}
	c.add(begin, r)
}

// Simulate simulates the system that flags select. It also returns the counts
// of client operations, or nil if the clients do not count them. It replaces
// o.Timing and o.AskEvery with those of the protocol.
func (p *Protocol) Simulate(ctx context.Context, flags []string, o walk.Options) (*walk.Totals, *Operations, error) {
	if _, err := p.SimulatedSystem(flags...); err != nil {
		return nil, nil, err
	}
	o.Timing, o.AskEvery = p.Simulated.Timing, p.Simulated.AskEvery
	asked := &tally{operations: p.Simulated.Operations}
	t, err := walk.Many(ctx, asked.counting(func() *explore.System {
		system, err := p.SimulatedSystem(flags...)
		if err != nil {
			panic(err) // it could be made before
		}
		return system
	}), o)
	return t, asked.total(), err
}

// Count is the number of times that a fault or goal occurred, and the number of
// runs in which it did.
type Count struct {
	Name  string `json:"name"`
	Times int    `json:"times,omitempty"`
	Runs  int    `json:"runs"`
}

// Faults returns how often each kind of fault was seen.
func Faults(t *walk.Totals) []Count {
	counts := []Count{}
	for f, n := range t.Faults {
		counts = append(counts, Count{Name: walk.Fault(f).String(), Times: n, Runs: t.Faulty[f]})
	}
	return counts
}

func kindsSeen(t *walk.Totals) int {
	kinds := 0
	for _, n := range t.Faults {
		if n > 0 {
			kinds++
		}
	}
	return kinds
}

package grouptest

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/services/bft"
	"github.com/tenet-go/tenet/internal/harness/sim"
)

// System simulates package group. The last f nodes are faulty from start to end.
// They are liars, or the last one runs twice with the same key, and each twin
// talks to a changing part of the cluster (Bano et al., "Twins", OPODIS 2021).
// The other nodes suffer the usual faults. Signatures are real, but TLS is not.
var System = bft.NewSystem(bft.Hooks{
	Prepare: func(network transport.Network) transport.Network { return prepared{network} },
	Liar:    func(network transport.Network, lies uint8) transport.Network { return Liar(network, Lies(lies)) },
})

// Evidence searches [System] for a violation.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	s := sim.Search{Systems: []*sim.System{System}, Settings: map[string]string{"scenario": sim.PlannedFaults}, Seed: o.Seed, Runs: 4}
	if o.Deep {
		s.Runs = max(s.Runs, 1000/max(o.Shorten, 1))
	}
	s.Progress = func(t *sim.Totals) { o.Say("simulation of whole nodes: %d of %d runs", t.Runs, s.Runs) }
	t := s.Run(ctx)
	r := evidence.Rung{Outcome: evidence.Holds, Figures: evidence.Figures{"runs": t.Runs, "faults": t.Injected(), "operations": t.Operations}}
	r.Result = fmt.Sprintf("%d runs of whole nodes with liars and twins from seed %d, %s operations, %s faults; "+
		"runs with a proof of equivocation: %d, a fetched snapshot: %d, a false one: %d",
		t.Runs, o.Seed, digits.Grouped(t.Operations), digits.Grouped(t.Injected()),
		t.Reached["bft: a node reports a proof of equivocation"], t.Reached["bft: a fetched snapshot is installed"],
		t.Reached["bft: a fetched snapshot has the wrong hash"])
	if t.Violation != nil {
		r.Outcome = evidence.Violated
		r.Details = fmt.Sprintf("%v\nto shrink it: tenet simulate cluster --system bft --seed %d --set scenario=faults", t.Violation, t.Plan.Seed)
	} else if t.Runs < s.Runs {
		r.Outcome = evidence.Undecided
	}
	return r
}

// Package processes runs registers and single-decree Paxos as real processes
// under the faults of package processtest, for Tenet's own tests.
//
// Four processes hold several registers. Clients at each node update and read
// them, and concurrently move one between nodes. The checks are:
//
//   - The client history is linearizable.
//   - After all faults heal, every register can be moved to all nodes, and every
//     node can read and update it.
//
// Five other processes run single-decree Paxos (the Synod). Each decision must
// be a proposed value, and must not change when all nodes restart.
//
// A program that calls [Evidence] must begin with processtest.Main.
//
// Deprecated: This package exists only to test Tenet itself. To test your own
// servers under faults, use [github.com/tenet-go/tenet/faulttest].
package processes

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/register"
	"github.com/tenet-go/tenet/internal/harness/services/synod"
)

var registers, decisions = describeRegisters(), describeSynod("synod", synod.Description)

func describeRegisters() faultrun.Config {
	c := faultrun.Describe("register", register.Description, service.Settings{"nodes": "4", "movers": "on", "election-timeout": "100ms"})
	c.Time = 4 * time.Second
	return c
}

func describeSynod(name string, d *service.Description) faultrun.Config {
	c := faultrun.Describe(name, d, service.Settings{"decisions": "32", "period": "60ms", "election-timeout": "50ms", "think": "100ms"})
	c.Time, c.Blackout = 2*time.Second, true
	return c
}

// Evidence runs registers and the Synod concurrently, as real processes under
// faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	decided := make(chan evidence.Rung)
	go func() { decided <- decisions.Evidence(ctx, evidence.Options{Seed: o.Seed}) }()
	rung := registers.Evidence(ctx, o)
	switch other := <-decided; {
	case rung.Outcome.Worse(other.Outcome) != rung.Outcome:
		return other
	case rung.Outcome == evidence.Holds:
		rung.Result += ". " + other.Result
	}
	return rung
}

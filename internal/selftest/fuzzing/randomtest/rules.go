// Package randomtest runs random inputs of a fuzz target in ordinary tests. It
// links the TLA+ engine, so a package that has a fuzz target must not import it:
// Go would instrument the engine.
package randomtest

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/steps"
	"github.com/tenet-go/tenet/internal/sample"
)

// inputsPerSystem is how many inputs share a system, for which the rules are
// compiled once.
const inputsPerSystem = 2

// Rules checks every step of that many random inputs against the proved rules. With
// TENET_FULL=1, it runs 20 times as many. It skips the systems that no rules cover.
func Rules(t *testing.T, target fuzztest.Target, proved []evidence.Rules, inputs int) {
	t.Helper()
	if sample.Full() {
		inputs *= 20
	}
	random := rand.New(rand.NewPCG(sample.Seed(t), 3))
	var checked uint64
	for tries, done := 0, 0; done < inputs; tries++ {
		if tries == 20*inputs {
			t.Fatalf("the rules cover too few of the target's systems: %d inputs ran in %d tries", done, tries)
		}
		system, err := steps.Target(target).Build(random.Uint64())
		if err != nil {
			t.Fatal(err)
		}
		monitor := monitorOf(t, proved, system)
		if monitor == nil {
			continue
		}
		system.Monitor = monitor
		fixed := steps.Target(target)
		fixed.System = func(func(int) int) (*explore.System, error) { return system, nil }
		for range inputsPerSystem {
			failure, err := fixed.Run(steps.Draw(random))
			requireNoFailure(t, failure, err)
			done++
		}
		checked += monitor.Steps()
	}
	if checked == 0 {
		t.Fatal("the rules have checked no step")
	}
	t.Logf("the rules allow all %d steps", checked)
}

// monitorOf returns the monitor of the first rules that cover the system, or nil.
func monitorOf(t *testing.T, proved []evidence.Rules, system *explore.System) *rules.Monitor {
	t.Helper()
	for i := range proved {
		monitor, err := proved[i].Monitor(system)
		if errors.Is(err, rules.ErrOutside) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		return monitor
	}
	return nil
}

func requireNoFailure(t *testing.T, failure *steps.Failure, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	if failure != nil {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		failure.Shrink(ctx)
		t.Fatal(failure.Report())
	}
}

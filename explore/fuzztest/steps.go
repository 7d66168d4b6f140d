package fuzztest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/feedback"
	"github.com/tenet-go/tenet/internal/check/rerun"
	"github.com/tenet-go/tenet/internal/check/steps"
	"github.com/tenet-go/tenet/internal/sample"
)

// Target is a protocol for [Steps]. Only System is required.
type Target struct {
	// System builds the system of one run. To let the input select the cluster
	// size and the features, it calls choose, which returns a number below n. n is
	// at most 256, and all choices together have 32 bits.
	System func(choose func(n int) int) (*explore.System, error)

	// Leads reports whether a running node considers itself the leader.
	Leads func(*explore.Node) bool
	// ElectionTimer names the timer that makes a node campaign, and is required
	// with Leads. LeaderTimer names the timer, if any, that must fire at a
	// follower before it votes. A timer's name is the result of its String
	// method, or the argument of plain.Context.SetTimer.
	ElectionTimer, LeaderTimer string

	// State maps a global state to an abstract one, such as a set of flags. An
	// input that reaches a new abstract state counts as new coverage. Aim for some
	// hundred values: with too many, every input is new.
	State func(*explore.World) uint64
}

// shrinkTime is well below the 10 s after which the fuzzer kills a worker.
const shrinkTime = 3 * time.Second

// Steps fuzzes a protocol in steps such as "elect this node" or "crash before the
// sync". It checks the safety properties after each event, and keeps to the system's
// bounds. A run has at most 40 steps and 600 events. The fuzzer starts from 256
// random inputs, which the environment variable TENET_SEED selects. Without -fuzz or
// -run, the test runs 32 of them.
//
// A failure is shrunk for up to 3 seconds. It prints the run, the property, the path
// of a picture in the temporary directory, and the command that replays it.
func Steps(f *testing.F, target Target) {
	f.Helper()
	feedback.NoMinimizing()
	// The fuzzer saves a failing input unless it is a seed. The command that it
	// prints for a saved one lacks the package.
	saved := rerun.Command("^" + f.Name() + "$")
	commands := map[string]string{}
	seed := sample.Seed(f)
	random := rand.New(rand.NewPCG(seed, 1))
	for i := range seedCount() {
		data := steps.Random(random)
		f.Add(data)
		pattern := fmt.Sprintf("^%s$/^seed#%d$", f.Name(), i)
		commands[string(data)] = fmt.Sprintf("TENET_SEED=%d %s", seed, rerun.Command(pattern))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		failure, err := steps.Target(target).Run(steps.Decode(data))
		if err != nil {
			t.Fatal(err)
		}
		if failure != nil {
			ctx, cancel := context.WithTimeout(t.Context(), shrinkTime)
			defer cancel()
			failure.Shrink(ctx)
			t.Fatal(failure.Report() + "\nTo re-run:\n" + cmp.Or(commands[string(data)], saved))
		}
	})
}

// seedCount keeps an ordinary go test short.
func seedCount() int {
	for _, name := range []string{"test.fuzz", "test.run"} {
		if flag.Lookup(name).Value.String() != "" {
			return 256
		}
	}
	return 32
}

//go:build extended

package replicated_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The simulations also apply commands to instances that no node has started.
func TestValueInSimulations(t *testing.T) {
	command := func(r *rand.Rand) string { return fmt.Sprint("choice", r.IntN(5)) }
	newPoll := func() *poll { return new(poll) }
	state := func(p *poll) string { return fmt.Sprint(p.State) }
	replicatedtest.Simulate(t, replicatedtest.Simulation[*poll]{App: newPoll, Command: command, Runs: 1})
	replicatedtest.SimulateUpgrade(t, replicatedtest.Upgrade[*poll, *poll]{
		Old: newPoll, New: newPoll, OldCommand: command, OldState: state, NewState: state, Runs: 1,
	})
}

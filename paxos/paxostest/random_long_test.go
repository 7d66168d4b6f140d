//go:build extended

package paxostest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/paxosfuzz"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/paxos/register"
)

func TestRandomStepsReachEverything(t *testing.T) {
	randomtest.Reach(t, paxosfuzz.Target, randomtest.Goals{
		Actions:  []string{"../action.go", "../register/action.go"},
		Refusals: []error{register.ErrBusy, register.ErrJoined, register.ErrNotVoting, register.ErrElsewhere, register.ErrEnded, register.ErrDeleted},
		Lasting:  true,
		Gaps: []string{
			// The clients of the model make no such requests.
			"refusal: busy", "refusal: joined already", "refusal: the ballot has ended",
			// Few systems have the features that these need.
			"action Follow", "goal: a node knows of a deletion before it joins",
			"goal: a node begins a ballot when the others only remember the deletion",
		},
	})
}

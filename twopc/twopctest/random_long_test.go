//go:build extended

package twopctest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/twopcfuzz"
	"github.com/tenet-go/tenet/twopc"
)

func TestRandomStepsReachEverything(t *testing.T) {
	randomtest.Reach(t, twopcfuzz.Target, randomtest.Goals{
		Actions:  []string{"../action.go"},
		Refusals: []error{twopc.ErrRefused, twopc.ErrNotReady},
		Gaps: []string{
			"goal: a client never learns of its commit", "goal: a peer ends the doubt while the coordinator is down",
		},
	})
}

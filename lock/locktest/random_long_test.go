//go:build extended

package locktest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/lockfuzz"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
)

func TestRandomStepsReachEverything(t *testing.T) {
	randomtest.Reach(t, lockfuzz.Target, randomtest.Goals{
		Actions: []string{"../../internal/check/protocols/lockmodel/protocol.go"},
		Gaps: []string{
			"goal: a write is on its way from one who has lost the lock, and the next one has written",
		},
	})
}

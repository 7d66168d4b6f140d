package locktest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/lockfuzz"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/lock/locktest"
)

func TestRandomStepsFollowRules(t *testing.T) {
	randomtest.Rules(t, lockfuzz.Target, locktest.Evidence().Rules, 64)
}

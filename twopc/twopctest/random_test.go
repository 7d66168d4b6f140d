package twopctest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/twopcfuzz"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

func TestRandomStepsFollowRules(t *testing.T) {
	randomtest.Rules(t, twopcfuzz.Target, twopctest.Evidence().Rules, 32)
}

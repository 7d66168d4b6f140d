package multipaxostest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/multipaxosfuzz"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
)

func TestRandomStepsFollowRules(t *testing.T) {
	randomtest.Rules(t, multipaxosfuzz.Target, multipaxostest.Evidence().Rules, 40)
}

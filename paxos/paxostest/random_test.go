package paxostest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/paxosfuzz"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/paxos/paxostest"
)

func TestRandomStepsFollowRules(t *testing.T) {
	randomtest.Rules(t, paxosfuzz.Target, paxostest.Evidence().Rules, 64)
}

package rafttest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/raftfuzz"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/raft/rafttest"
)

func TestRandomStepsFollowRules(t *testing.T) {
	randomtest.Rules(t, raftfuzz.Target, rafttest.Evidence().Rules, 40)
}

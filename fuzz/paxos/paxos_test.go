package paxos

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/paxosfuzz"
)

func FuzzSteps(f *testing.F) { fuzztest.Steps(f, paxosfuzz.Target) }

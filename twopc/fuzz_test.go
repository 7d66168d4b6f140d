package twopc_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/twopcfuzz"
)

// FuzzTwoPhaseCommit lets the fuzzer choose a cluster, its requests and its faults. The
// safety properties are checked after every event.
func FuzzTwoPhaseCommit(f *testing.F) { fuzztest.Steps(f, twopcfuzz.Target) }

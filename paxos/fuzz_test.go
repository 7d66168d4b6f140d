package paxos_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/paxosfuzz"
)

// FuzzPaxos lets the fuzzer choose a cluster, its requests and its faults. The
// safety properties are checked after every event.
func FuzzPaxos(f *testing.F) { fuzztest.Steps(f, paxosfuzz.Target) }

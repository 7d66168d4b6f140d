package raft_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/raftfuzz"
)

// FuzzRaft lets the fuzzer choose a cluster, its requests and its faults. The
// safety properties are checked after every event.
func FuzzRaft(f *testing.F) { fuzztest.Steps(f, raftfuzz.Target) }

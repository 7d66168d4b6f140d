package raft

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/raftfuzz"
)

func FuzzSteps(f *testing.F) { fuzztest.Steps(f, raftfuzz.Target) }

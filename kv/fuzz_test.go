package kv_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/kvfuzz"
)

func TestMain(m *testing.M) {
	fuzzing.Prefer("FuzzKV")
	m.Run()
}

// FuzzKV lets the fuzzer choose a cluster, its requests and its faults. The
// safety properties are checked after every event.
func FuzzKV(f *testing.F) { fuzztest.Steps(f, kvfuzz.Target) }

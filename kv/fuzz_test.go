package kv_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing"
	"github.com/tenet-go/tenet/kv/kvtest"
)

func TestMain(m *testing.M) {
	fuzzing.Prefer("FuzzKV")
	m.Run()
}

// FuzzKV lets the fuzzer choose the requests and faults of a cluster. The
// safety properties are checked after every event.
func FuzzKV(f *testing.F) { drawntest.Fuzz(f, kvtest.Evidence().Drawn) }

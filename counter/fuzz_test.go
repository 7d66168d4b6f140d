package counter_test

import (
	"testing"

	"github.com/tenet-go/tenet/counter/countertest"
	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing"
)

func TestMain(m *testing.M) {
	fuzzing.Prefer("FuzzCounter")
	m.Run()
}

// FuzzCounter lets the fuzzer choose the requests and faults of a cluster. The
// safety properties are checked after every event.
func FuzzCounter(f *testing.F) { drawntest.FuzzProgress(f, countertest.Evidence().Drawn) }

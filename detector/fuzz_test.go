package detector_test

import (
	"testing"

	"github.com/tenet-go/tenet/detector/detectortest"
	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing"
)

func TestMain(m *testing.M) {
	fuzzing.Prefer("FuzzDetector")
	m.Run()
}

// FuzzDetector lets the fuzzer choose the requests and faults of a cluster. The
// safety properties are checked after every event.
func FuzzDetector(f *testing.F) { drawntest.Fuzz(f, detectortest.Evidence().Drawn) }

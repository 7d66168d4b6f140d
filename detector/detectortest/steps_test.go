package detectortest_test

import (
	"testing"

	"github.com/tenet-go/tenet/detector/detectortest"
	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
)

func FuzzSteps(f *testing.F) { drawntest.Fuzz(f, detectortest.Evidence().Drawn) }

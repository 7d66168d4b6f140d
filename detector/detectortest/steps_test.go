package detectortest

import (
	"testing"

	"github.com/tenet-go/tenet/internal/protocols/drawntest"
)

func FuzzSteps(f *testing.F) { drawntest.Fuzz(f, Evidence().Drawn) }

package scaletest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/scale/scaletest"
)

func FuzzSteps(f *testing.F) { drawntest.Fuzz(f, scaletest.Evidence().Drawn) }

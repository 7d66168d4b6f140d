package bfttest

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
)

func FuzzSteps(f *testing.F) { drawntest.FuzzProgress(f, Evidence().Drawn) }

package bfttest_test

import (
	"testing"

	"github.com/tenet-go/tenet/bft/bfttest"
	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
)

func FuzzSteps(f *testing.F) { drawntest.FuzzProgress(f, bfttest.Evidence().Drawn) }

package causaltest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/kv/causal/causaltest"
)

func FuzzSteps(f *testing.F) { drawntest.Fuzz(f, causaltest.Evidence().Drawn) }

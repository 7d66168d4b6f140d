package kvtest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/kv/kvtest"
)

func FuzzSteps(f *testing.F) { drawntest.Fuzz(f, kvtest.Evidence().Drawn) }

package recoverytest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/recovery/recoverytest"
)

func FuzzSteps(f *testing.F) { drawntest.Fuzz(f, recoverytest.Evidence().Drawn) }

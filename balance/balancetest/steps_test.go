package balancetest_test

import (
	"testing"

	"github.com/tenet-go/tenet/balance/balancetest"
	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
)

func FuzzSteps(f *testing.F) { drawntest.Fuzz(f, balancetest.Evidence().Drawn) }

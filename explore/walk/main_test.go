package walk

import (
	"runtime/debug"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // simulations make much garbage
	goleak.VerifyTestMain(m)
}

package replicatedtest_test

import (
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // simulations make much garbage
	m.Run()
}

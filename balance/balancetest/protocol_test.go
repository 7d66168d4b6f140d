package balancetest_test

import (
	"flag"
	"testing"

	"github.com/tenet-go/tenet/balance/balancetest"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
)

// TestMain lowers the default of -rapid.checks. Many events are possible in each
// world, and machinetest tries them all.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.checks", "5"); err != nil {
		panic(err)
	}
	m.Run()
}

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, balancetest.Evidence(), "Pick", "Succeed", "Cancel", "Fail", "Check", "Update", "Elapse", "Recover")
}

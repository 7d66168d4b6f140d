//go:build extended

package locktest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/lock/locktest"
)

// TestPropertiesFindPlantedBugs: each property is violated by a bug that was
// planted for it, and holds without the bug. The first schedule is the classic
// failure: a client pauses, and writes late.
func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, locktest.Evidence(), "testdata/planted")
}

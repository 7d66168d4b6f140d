//go:build extended

package multipaxostest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
)

// Each property is violated by a bug that was planted for it, and holds without the
// bug.
func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, multipaxostest.Evidence(), "testdata/planted")
}

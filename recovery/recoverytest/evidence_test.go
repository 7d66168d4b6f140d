//go:build extended

package recoverytest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/recovery/recoverytest"
)

func TestCodeFollowsRules(t *testing.T) {
	sample.Deep(t) // tenet verify checks the rules too
	evidencetest.Rules(t, recoverytest.Evidence())
}

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, recoverytest.Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, recoverytest.Evidence(), "testdata/planted")
}

//go:build extended

package benortest

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

func TestCodeFollowsRules(t *testing.T) { evidencetest.Rules(t, Evidence()) }

func TestRulesRejectInjectedBugs(t *testing.T) {
	evidencetest.RulesReject(t, Evidence(), map[string]string{"one-report-decides": "decided", "proposals-are-ignored": "Start(1, 1, \"no\") is not enabled"})
}

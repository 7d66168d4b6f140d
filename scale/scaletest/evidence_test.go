//go:build extended

package scaletest

import (
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
)

func TestRungs(t *testing.T) { evidencetest.Rungs(t, Evidence()) }

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

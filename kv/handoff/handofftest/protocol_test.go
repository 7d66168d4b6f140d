package handofftest

import (
	"maps"
	"slices"
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, Evidence(), slices.Collect(maps.Keys(handlers))...)
}

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

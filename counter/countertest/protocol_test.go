package countertest

import (
	"testing"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, Evidence(),
		counter.ActionRecover, counter.ActionAdd, counter.ActionGive, counter.ActionRetire, counter.ActionGossip, counter.ActionHandleDigest,
		counter.ActionHandleDelta, counter.ActionPersist)
}

func TestRungs(t *testing.T) {
	sample.Rapid(t)
	evidencetest.Rungs(t, Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

func BenchmarkRefinement(b *testing.B) { evidencetest.Speed(b, Evidence(), "MCAdd") }

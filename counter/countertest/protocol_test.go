package countertest_test

import (
	"testing"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/countertest"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, countertest.Evidence(),
		counter.ActionRecover, counter.ActionAdd, counter.ActionGive, counter.ActionRetire, counter.ActionGossip, counter.ActionHandleDigest,
		counter.ActionHandleDelta, counter.ActionPersist)
}

func BenchmarkRefinement(b *testing.B) { evidencetest.Speed(b, countertest.Evidence(), "MCAdd") }

package handofftest

import (
	"maps"
	"slices"
	"testing"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, Evidence(), slices.Collect(maps.Keys(handlers))...)
}

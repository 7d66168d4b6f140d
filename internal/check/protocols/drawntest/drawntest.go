// Package drawntest fuzzes the system from which a protocol's evidence draws its
// schedules, for Tenet's own tests.
package drawntest

import (
	"testing"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
)

// Timeouts is the bound of FuzzProgress.
const Timeouts = 30

// Fuzz is fuzztest.Steps for one fixed system.
func Fuzz(f *testing.F, drawn func() (*explore.System, error)) {
	f.Helper()
	fuzztest.Steps(f, target(drawn, 0))
}

// FuzzProgress is Fuzz for a protocol that recovers from lost messages without
// further requests. Its liveness properties must hold within a bound.
func FuzzProgress(f *testing.F, drawn func() (*explore.System, error)) {
	f.Helper()
	fuzztest.Steps(f, target(drawn, Timeouts))
}

func target(drawn func() (*explore.System, error), timeouts int) fuzztest.Target {
	system, err := drawn()
	return fuzztest.Target{System: func(func(int) int) (*explore.System, error) { return system, err }, Timeouts: timeouts}
}

// Package drawntest fuzzes the system from which a protocol's evidence draws its
// schedules, for Tenet's own tests.
package drawntest

import (
	"testing"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
)

// Fuzz is fuzztest.Steps for one fixed system.
func Fuzz(f *testing.F, drawn func() (*explore.System, error)) {
	f.Helper()
	system, err := drawn()
	fuzztest.Steps(f, fuzztest.Target{System: func(func(int) int) (*explore.System, error) { return system, err }})
}

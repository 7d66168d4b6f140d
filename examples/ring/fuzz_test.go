package ring

import (
	"testing"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/explore/plain"
	"github.com/tenet-go/tenet/explore/rapidtest"
)

var rings = fuzztest.Target{
	System: func(choose func(n int) int) (*explore.System, error) {
		system := plain.System(2+choose(6), safe)
		system.Faults.Crashes = choose(4)
		return system, nil
	},
}

func FuzzSteps(f *testing.F) { fuzztest.Steps(f, rings) }

func TestRandomSteps(t *testing.T) { rapidtest.Steps(t, rings) }

func FuzzSchedules(f *testing.F) { fuzztest.Fuzz(f, plain.System(7, safe), fuzztest.Options{}) }

// Package lockfuzz describes the systems on which the lock service is fuzzed.
package lockfuzz

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/lockmodel"
)

// Target lets an input choose the cluster and its features.
var Target = fuzztest.Target{System: systemWithProgress, Timeouts: 1}

// plenty is a bound that no run reaches.
const plenty = 1000

func systemWithProgress(choose func(int) int) (*explore.System, error) {
	s, err := system(choose)
	if err != nil {
		return nil, err
	}
	s.Properties = append(s.Properties, progress...)
	return s, nil
}

func system(choose func(int) int) (*explore.System, error) {
	clients := 2 + choose(2)
	if choose(2) == 1 {
		// Two bits are used. Those after 32 bits are 0 in the inputs of steps.Decode.
		for range 5 {
			choose(1 << 6)
		}
		if choose(2) == 1 {
			return lockmodel.FullContention(clients + 1), nil
		}
		return lockmodel.Contention(clients), nil
	}
	all := bounds.Nodes(1, clients)
	c := lockmodel.Config{
		Gets: slices.Repeat([]int{plenty}, clients), Using: all[:choose(2)*clients], TTL: uint64(1 + choose(2)), Length: 3 + choose(4), Apart: 1, Until: plenty,
	}
	switch choose(3) { // the model does not cover both at once
	case 1:
		c.Unlocking = all
	case 2:
		c.Crashes = plenty
	}
	return lockmodel.System(c)
}

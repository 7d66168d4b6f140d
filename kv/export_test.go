package kv

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/kvindex"
)

const (
	MaxLooked = maxLooked
	MaxTold   = maxTold
)

func Fits(s *State, o *Op) bool { return s.fits(s.roomFor(o)) }

func Hold(s *State, all []Condition) bool { return s.hold(all) }

func RecentChanges(s *State) []*Pair { return s.storage.(*memory).changes }

// Audit counts what the state holds.
func Audit(t require.TestingT, s *State) {
	size, recent := uint64(s.leases.Len())*leaseOverhead, uint64(0)
	for l := range s.allLeases() {
		size += uint64(len(l.user))
	}
	before := ""
	for h := range s.storage.(*memory).index.All(kvindex.Everything, kvindex.Any) {
		require.Greater(t, h.key, before)
		before = h.key
		for _, p := range append(h.older[:len(h.older):len(h.older)], h.newest) {
			size += p.size()
		}
	}
	for _, p := range s.storage.(*memory).changes {
		recent += p.size()
	}
	require.Equal(t, Limits{size, recent}, s.Usage())
}

func TestEmptyStorageOpensAsANewState(t *testing.T) {
	opened, err := OpenState(newMemory())
	require.NoError(t, err)
	require.Equal(t, NewState().header(), opened.header())
}

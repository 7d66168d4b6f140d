package standalone

import (
	"math/rand/v2"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/rsm"
)

// SharedEntriesVersion returns the version from which the commands of an application may
// share a log index, or 0 if they never do.
func SharedEntriesVersion(app rsm.StateMachine) uint64 {
	if sharer, ok := app.(rsm.EntrySharer); ok {
		return sharer.SharedEntriesVersion()
	}
	return private.SharedEntriesVersionOf(app)
}

// shareEntries gives about half of the steps the index and the time of the one before, if
// the application allows that.
func (c *Checker) shareEntries(r *rand.Rand, steps []Step) {
	if !c.shares {
		return
	}
	index := uint64(1)
	for i := 1; i < len(steps); i++ {
		if r.IntN(2) == 0 {
			index++
			continue
		}
		steps[i].Index = index
		steps[i].Wait = 0
	}
}

// isLog reports whether a log can have these steps: no index falls, and each has one time.
func isLog(steps []Step) bool {
	entries := entriesOf(steps)
	for i := 1; i < len(entries); i++ {
		index, previous := entries[i].index, entries[i-1].index
		if index < previous || index == previous && steps[i].Wait != 0 {
			return false
		}
	}
	return true
}

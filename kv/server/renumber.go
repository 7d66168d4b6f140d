package server

import (
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv"
)

// After a recovery, the store's revision skips to the time of a log entry, in
// microseconds. The wall clock would give it 16 digits, but Lua's cjson, which some
// of etcd's clients use, rounds numbers to 14. So the server puts the time of a
// slower clock into that entry. The rule that applies the entry is that of all
// releases, so replays of older logs get the same revisions.
const (
	// longRevision is the first revision with more than 14 digits.
	longRevision = 100_000_000_000_000
	// slowdown lets the slow clock count 50,000 revisions a second. It reaches
	// longRevision in the year 2063.
	slowdown = 20
	// slowEpoch is the start of the slow clock and of the year 2000, in milliseconds
	// of Unix time.
	slowEpoch = 946_684_800_000
)

// RenumberTime returns the time for the entry that renumbers the store. Both times
// are in milliseconds of Unix time. The node asks only if no older release can have
// renumbered these data.
func (a withMetadata) RenumberTime(_ private.Key, now uint64) uint64 {
	var revision uint64
	a.View(func(state *kv.State) { revision = state.Revision() })
	// An import can have such revisions. The slow clock is behind them, so it would
	// give two restores of one backup the same numbers.
	if revision >= longRevision {
		return now
	}
	elapsed := max(now, slowEpoch) - slowEpoch
	return elapsed / slowdown
}

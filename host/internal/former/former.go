// Package former bounds what a data directory stores about peers that have left.
//
// A host remembers such a peer, to refuse the reuse of its node ID and to reach it if it
// returns. Node IDs are arbitrary, so that takes an entry for each peer, and only the
// latest are kept. The host removes the others every 30 s, provided that all
// groups in its log run.
package former

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/internal/addresses"
	"github.com/tenet-go/tenet/host/internal/directoryid"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Limit returns how many former peers a host remembers. The limit is small in a
// simulation, so that runs reach it.
func Limit(rt *sched.Scheduler) int {
	if rt.Simulated() {
		return 8
	}
	return 1000
}

// Pruner removes the earliest former peers from the three files that have entries for
// peers.
type Pruner struct {
	Limit        int
	DirectoryIDs *directoryid.Registry
	Addresses    *addresses.Book
	History      *history.History
	// Members returns the current members, and reports false if there may be others.
	Members func() (_ nodeset.Set, complete bool)
}

// Prune updates the history's list of former peers, and forgets those beyond the limit.
func (p Pruner) Prune() {
	members, complete := p.Members()
	if !complete {
		return // a node that seems to have left may still have a vote
	}
	past := p.History.Read()
	former := p.list(past, members)
	excess := max(len(former)-p.Limit, 0)
	if excess > 0 {
		p.DirectoryIDs.Forget(former[:excess], func(forgotten []machine.NodeID) {
			p.Addresses.Remove(forgotten)
			p.History.ForgetProgress(forgotten)
		})
	}
	kept := slices.Clone(former[excess:])
	if !slices.Equal(kept, past.Former) {
		p.History.SetFormer(kept)
	}
}

// list returns the remembered nodes that are neither members nor present, in the order
// in which they have left.
func (p Pruner) list(past history.File, members nodeset.Set) []machine.NodeID {
	// Those that were former peers already come first, and so keep their order.
	remembered := slices.Concat(
		past.Former,
		nodeset.Sorted(p.DirectoryIDs.All()),
		nodeset.Sorted(p.Addresses.All()),
		nodeset.Sorted(past.Progress),
	)
	var former []machine.NodeID
	seen := maps.Clone(members)
	for _, id := range remembered {
		if !seen[id] && !p.DirectoryIDs.Present(id) {
			former = append(former, id)
		}
		seen[id] = true
	}
	return former
}

package roster

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// registry holds facts about node IDs. A fact never changes, so nodes spread
// them on their cards, without consensus. Its maps are immutable.
type registry struct {
	// Names has the names of members.
	Names map[machine.NodeID]string `json:"names,omitempty"`
	// Removed has the latest nodes whose removal is committed. Its values ascend
	// with each removal.
	Removed map[machine.NodeID]uint64 `json:"removed,omitempty"`
}

// maxRemoved limits registry.Removed. An older node learns of its removal from
// its service, which costs it a restart.
const maxRemoved = 64

// minDrawnID is the lowest node ID that a named node draws.
const minDrawnID = 100_000_000

// drawn reports whether a node ID is random. An ID that an operator has chosen may
// also exist in another cluster, so no node believes a card about its removal.
func drawn(id machine.NodeID) bool { return id >= minDrawnID }

// with adds the facts of cards.
func (r registry) with(cards []card) registry {
	next := registry{Names: map[machine.NodeID]string{}, Removed: map[machine.NodeID]uint64{}}
	maps.Copy(next.Names, r.Names)
	maps.Copy(next.Removed, r.Removed)
	for _, c := range cards {
		maps.Copy(next.Names, c.Names)
		for id, order := range c.Removed {
			if drawn(id) {
				next.Removed[id] = max(next.Removed[id], order)
			}
		}
	}
	for _, c := range cards {
		next.Names[c.ID] = c.Name
	}
	return next
}

// merge adds the facts of cards, and drops the names of former members.
func (r registry) merge(cards []card, v View) registry {
	next, present := r.with(cards), addresses(cards)
	maps.DeleteFunc(next.Names, func(id machine.NodeID, _ string) bool {
		_, member := v.member(id)
		unsure := v.Leader == 0 && r.Names[id] != "" // the view may be stale
		return !member && present[id] == "" && !unsure
	})
	oldest := slices.SortedFunc(maps.Keys(next.Removed), func(a, b machine.NodeID) int {
		return cmp.Or(cmp.Compare(next.Removed[a], next.Removed[b]), cmp.Compare(a, b))
	})
	for _, id := range oldest[:max(0, len(oldest)-maxRemoved)] {
		delete(next.Removed, id)
	}
	return next
}

// without records the removal of a node.
func (r registry) without(id machine.NodeID) registry {
	removed, latest := map[machine.NodeID]uint64{}, uint64(0)
	for other, order := range r.Removed {
		removed[other], latest = order, max(latest, order)
	}
	removed[id] = latest + 1
	return registry{Names: r.Names, Removed: removed}
}

func (r registry) removed(id machine.NodeID) bool { return r.Removed[id] != 0 }

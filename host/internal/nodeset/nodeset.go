// Package nodeset has the operations on sets, lists and maps of node IDs that the
// parts of a host share.
package nodeset

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Set is a set of node IDs.
type Set map[machine.NodeID]bool

// Add adds the IDs to the set.
func (s Set) Add(ids []machine.NodeID) {
	for _, id := range ids {
		s[id] = true
	}
}

// Sorted returns the keys of a map in ascending order.
func Sorted[V any](table map[machine.NodeID]V) []machine.NodeID {
	return slices.Sorted(maps.Keys(table))
}

// Delete removes the IDs from a map.
func Delete[V any](table map[machine.NodeID]V, ids []machine.NodeID) {
	for _, id := range ids {
		delete(table, id)
	}
}

// Filter returns a new list with the IDs for which keep returns true.
func Filter(ids []machine.NodeID, keep func(machine.NodeID) bool) []machine.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(id machine.NodeID) bool { return !keep(id) })
}

// Union returns each ID of the lists once, in ascending order.
func Union(lists ...[]machine.NodeID) []machine.NodeID {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}

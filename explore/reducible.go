package explore

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Reducible declares what a reduced search relies on and cannot check:
//
//   - More messages never hide anything: adding envelopes to a state neither
//     repairs a violated Always property nor falsifies a Reachable one.
//   - Guard, properties and client model do not read the messages that wait for
//     a disk. The client model reads Step.Sends only to record a violation.
//   - The client model observes a delivery only through the node before and
//     after it, and its effects. A delivery without effects leaves the client
//     model unchanged.
//   - Observed treats the nodes of a Symmetric set alike.
//
// evidencetest.Reduces tests a declaration against the unreduced search.
type Reducible struct {
	// Observed returns what properties read of an envelope in the inbox of n, or
	// "" if they ignore it. Nil means that properties read no inbox.
	Observed func(n *Node, e Envelope) string
	// Symmetric are disjoint sets of interchangeable nodes. Their IDs must not
	// occur inside messages, timers or requests. The search checks that they take
	// the same steps, send the same messages and get the same requests, and it
	// evaluates properties under each permutation.
	Symmetric [][]machine.NodeID
}

// Alike returns the sets of two or more nodes that have the same settings, for
// Reducible.Symmetric.
func Alike(nodes []machine.NodeID, settings func(machine.NodeID) string) (sets [][]machine.NodeID) {
	for _, id := range nodes {
		set := slices.DeleteFunc(slices.Clone(nodes), func(other machine.NodeID) bool { return settings(other) != settings(id) })
		if len(set) > 1 && set[0] == id {
			sets = append(sets, set)
		}
	}
	return sets
}

package host

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// neverJoined reports whether it is certain that the absent nodes have never taken
// part in this cluster. A node stores the directory ID of a peer before it
// exchanges a message with it, so this node and all the others can confirm that.
// If one of the others does not respond, the result is false.
func (h *Host) neverJoined(ctx context.Context, absent, others []machine.NodeID) bool {
	if !h.describe().foundedWithout(absent) {
		return false
	}
	c := h.config
	c.Peers = h.directory.all() // the configured addresses may be outdated
	welcomes, err := askEach(ctx, &c, others)
	if err != nil {
		return false
	}
	for _, id := range others {
		w := welcomes[id]
		// Another node, or one of another cluster, may have taken the address.
		if w.Node != id || w.Folders[c.ID] != h.identity.folderText() {
			return false
		}
		if !w.foundedWithout(absent) {
			return false
		}
	}
	return true
}

// foundedWithout reports whether the sender has met none of the nodes, in a cluster
// of known age. Releases up to d16ed477 found clusters without an age. Their absent
// members are expected to run such a release, and must still be able to start.
func (w *welcome) foundedWithout(nodes []machine.NodeID) bool {
	met := func(id machine.NodeID) bool { return w.Folders[id] != "" }
	return w.Age != nil && !slices.ContainsFunc(nodes, met)
}

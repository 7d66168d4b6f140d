package clusterid

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// arrive decides whether a named node may run its groups (operator Arrive in
// spec/clusterid/Rules.tla). They would dial the addresses that the node has stored.
//
// A node with a new address and new seeds has either moved with its cluster, or is a copy
// for another deployment. The silence of the original does not tell which, so the node
// needs a member that its present configuration leads to.
func (v view) arrive() Decision {
	self := []machine.NodeID{v.Self.ID}
	alone := slices.Equal(v.Members, self) || slices.Equal(v.Self.Committed.Voters, self)
	if !v.Moved || alone {
		return Decision{Action: Serve}
	}
	// A node that is still entering may be another copy, which its host will refuse.
	isMember := func(r Report) bool { return !r.Entering }
	if v.reports.of(v.Self.Cluster).any(isMember) {
		return Decision{Action: Serve}
	}
	return decide(Wait, "the node has a new address and new seeds, and they lead to no other member, "+
		"so its data directory may be a copy: start a second member at the new seeds, or add a member's address to them. "+
		`To run a copy by itself, see "A staging copy" in docs/operate/backup.md`)
}

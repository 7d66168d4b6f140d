package replicated

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// In a group with many learners, only the leader's traffic grows with their
// number: a learner keeps a connection to, and compares its results with, no other
// member. It still reaches the others on demand.

// fewLearners is the number of learners up to which all members are neighbors.
const fewLearners = 4

// neighborhood decides which members a node is in regular contact with.
type neighborhood struct {
	sparse bool
	self   Member
	leader machine.NodeID
}

func newNeighborhood(m replog.Membership, self, leader machine.NodeID) neighborhood {
	learners := 0
	for _, member := range m.Members {
		if member.Kind == Learner {
			learners++
		}
	}
	own, _ := replog.Find(m.Members, self)
	return neighborhood{learners > fewLearners, own, leader}
}

// has reports whether a member is a neighbor. A learner without a leader turns to
// the voters, because they may not know its address.
func (h neighborhood) has(id machine.NodeID, learner bool) bool {
	return !h.sparse || h.leader == id || h.leader == h.self.ID && h.leader != 0 || !learner && (h.self.Kind != Learner || h.leader == 0)
}

// keepNeighbors gives the host the addresses of the members, and has it stay
// connected to the neighbors.
func (n *Node) keepNeighbors(v *view) {
	near := newNeighborhood(v.Membership, n.config.ID, v.leader)
	peers := map[machine.NodeID]string{}
	for _, m := range slices.Concat(v.Outgoing, v.Members) {
		if n.group.SetAddress(m.ID, m.Address); near.has(m.ID, m.Kind == Learner) {
			peers[m.ID] = m.Address
		}
	}
	v.sparse = near.sparse
	n.group.SetPeers(peers)
}

// checkGrowth refuses to exceed replog.MostMembers while a member may run release
// 20c9781, which cannot decode such a membership. Ignores covers later members.
func (n *Node) checkGrowth(before, after []Member) error {
	together := len(before)
	for _, m := range after {
		if _, known := replog.Find(before, m.ID); !known {
			together++
		}
	}
	if len(before) > replog.MostMembers || together <= replog.MostMembers {
		return nil
	}
	for _, m := range before {
		if m.ID != n.config.ID && !n.host.Upgraded(m.ID) {
			return fmt.Errorf("a group can exceed %d members only if all have announced their version, but node %d has not: start, upgrade or remove it",
				replog.MostMembers, m.ID)
		}
	}
	return nil
}

// forClients returns at most replog.MostMembers members, which is all that a
// client of release 20c9781 can decode. It leaves out learners.
func forClients(members []Member) []Member {
	excess := len(members) - replog.MostMembers
	return slices.DeleteFunc(members, func(m Member) bool {
		if m.Kind != Learner || excess <= 0 {
			return false
		}
		excess--
		return true
	})
}

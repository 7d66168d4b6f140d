package naming

import (
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Evidence returns the evidence that a log's machine has of old copies, or nil.
func Evidence(m machine.Machine, id host.Identity) *roster.Log {
	node := m.(replog.ChangeableNode) // only such a log can have a name
	state := node.State()
	// A repair brings the entries back under the same node ID. A node that waits for
	// its first admission looks the same, but may be a copy from before that admission.
	if isRepairing(m) && (id.Repaired || !id.Joined()) {
		return nil
	}
	log := &roster.Log{Last: state.Last, Lost: map[machine.NodeID]uint64{}}
	log.OnlyVoter = true
	for _, membership := range possibleMemberships(node) {
		log.OnlyVoter = log.OnlyVoter && isOnlyVoter(membership, id.Node)
		log.Membership = max(log.Membership, membership.Index)
	}
	for _, f := range state.Followers {
		if f.Lost {
			log.Lost[f.ID] = min(f.Match, state.Committed)
		}
	}
	return log
}

// possibleMemberships returns the memberships in a log that may be the current one.
func possibleMemberships(node replog.ChangeableNode) []replog.Membership {
	paxos, isPaxos := node.(*multipaxos.Node)
	if !isPaxos { // Raft acts on the last one in its log, committed or not
		return []replog.Membership{node.Membership()}
	}
	// The quorums of Multi-Paxos need none of the outgoing voters.
	var possible []replog.Membership
	for _, r := range paxos.PossibleRosters(private.Key{}) {
		possible = append(possible, replog.Membership{Index: r.Index, Members: r.Members})
	}
	return possible
}

// isOnlyVoter reports whether a node is a quorum by itself, and no other node votes.
func isOnlyVoter(membership replog.Membership, self machine.NodeID) bool {
	votes := false
	for _, m := range slices.Concat(membership.Members, membership.Outgoing) {
		if m.Kind == replog.Learner {
			continue
		}
		if m.ID != self {
			return false
		}
		votes = true
	}
	return votes
}

func isRepairing(m machine.Machine) bool {
	repairable, ok := m.(interface{ Repairing() bool })
	return ok && repairable.Repairing()
}

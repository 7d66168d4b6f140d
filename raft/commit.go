package raft

import "github.com/tenet-go/tenet/machine"

// advanceCommit commits the entries that a quorum has, if the last of them is
// of the leader's own term. Entries of older terms are never committed by
// counting, only together with a later entry of the current term (Raft §5.4.2,
// figure 8). The leader counts its own copy of an entry once that is durable
// (thesis §10.2.1). It commits nothing while an earlier leader may have a lease.
func (n *Node) advanceCommit(out *machine.Output) {
	if n.commitIndex == n.lead.written || n.now < n.barrier {
		return
	}
	index := n.quorumMatch()
	if index > n.commitIndex && n.log.term(index) == n.currentTerm {
		for i := n.commitIndex; i < index; i++ {
			n.lead.uncommitted -= n.log.entries[i-n.log.base].size()
		}
		for i := range n.lead.followers {
			n.lead.followers[i].CommitSent = false
		}
		configured := n.commitIndex < n.members.index && n.members.index <= index
		n.commit(index, out)
		n.extendLease()
		if configured {
			n.membersCommitted(out)
		}
		n.confirmReads(out)
	}
}

// quorumMatch returns the index up to which a quorum has the leader's log.
func (n *Node) quorumMatch() Index {
	return n.quorum().Committed(func(id machine.NodeID) uint64 {
		if id == n.id {
			return n.lead.stable
		}
		if f := n.lead.follower(id); f != nil {
			return f.Match
		}
		return 0
	})
}

// commit raises the commit index, never lowers it, and tells the application
// what to apply (Raft §5.3).
func (n *Node) commit(index Index, out *machine.Output) {
	if index <= n.commitIndex {
		return
	}
	if n.isWitness(n.id) {
		n.commitAsWitness(index, out)
		return
	}
	entries := n.log.between(n.commitIndex+1, index)
	first := n.commitIndex + 1
	n.commitIndex = index
	out.Apply(ApplyEntries{first, entries, n.settle(out)}, 0)
}

// settle removes the proposals up to the commit index. It returns those that are
// applied, and answers the others.
func (n *Node) settle(out *machine.Output) []Proposal {
	return proposalQueue.Settle(&n.proposals, n.commitIndex, n.applied, out)
}

// applied reports whether the entry at the proposal's index is its own.
func (n *Node) applied(p Proposal) bool { return n.log.matches(p.Index, p.Term) }

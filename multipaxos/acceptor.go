package multipaxos

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// handleAccept votes for the leader's entries (PMS, phase 2b; action HandleAccept
// in spec/multipaxos/MultiPaxos.tla). The slots may come in any order. The answer
// waits for the disk. It covers what came earlier, too, so that a lost answer does
// no harm.
func (n *Node) handleAccept(from machine.NodeID, m Accept, out *machine.Output) {
	if !of(m.Ballot, from) {
		return
	}
	if m.Ballot.Compare(n.promised) < 0 {
		out.Action = ActionHandleAccept
		n.reject(from, out)
		return
	}
	if len(m.Entries) > 0 && (m.First == 0 || m.First-1 > n.Written()+mostGap) {
		return
	}
	out.Action = ActionHandleAccept
	n.follow(m.Ballot, from, out)
	missing := n.missing(m.Votes)
	if len(missing.Entries) > 0 {
		n.log.vote(missing)
		missing.Entries = n.log.between(missing.First, missing.last()) // a Decoder reuses its own
	}
	n.choose(min(m.Chosen, n.accepted()), out)
	if len(missing.Entries) > 0 {
		out.Records = append(out.Records, Voted{missing, n.chosen})
	}
	switch complete := n.accepted(); {
	case len(m.Entries) == 0:
	case m.last() <= complete:
		n.respond(from, Accepted{m.Ballot, 0, complete, n.life}, out)
	default:
		n.respond(from, Accepted{m.Ballot, m.First - 1, m.last(), n.life}, out)
	}
}

// missing returns the votes without the first ones that the node has already, or
// that are for slots that it knows to be chosen.
func (n *Node) missing(v Votes) Votes {
	if v = v.after(n.chosen); len(v.Entries) == 0 {
		return v
	}
	return v.after(n.log.through(v.First-1, v.Ballot))
}

// accepted returns the slot up to which the node has accepted everything in the
// promised ballot: it has a vote there, or knows that the slot is chosen. Then the
// leader of any higher ballot proposes the same entry, and another vote for it
// would change nothing.
func (n *Node) accepted() Index { return n.log.through(n.chosen, n.promised) }

// choose notes that the slots up to index are chosen, and tells the application
// what to apply. The entries must be those of the node's votes.
func (n *Node) choose(index Index, out *machine.Output) {
	if index <= n.chosen {
		return
	}
	first := n.chosen + 1
	n.chosen = index
	out.Apply(ApplyEntries{first, n.log.between(first, index), proposalQueue.Settle(&n.proposals, index, n.applied, out)}, 0)
	n.adopt(n.roster.after(first, n.log.between(first, index)), out)
}

// applied reports whether the proposal is what was chosen for its slot.
func (n *Node) applied(p Proposal) bool {
	return n.log.entries[p.Index-n.log.base-1].Ballot == paxos.Ballot{Round: p.Round, Proposer: n.id}
}

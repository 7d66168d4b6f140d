//go:build proof

package raft

// The loops over the queue of proposals, and those that add replies.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

//proof:loop (*Node).request 1
func proposedLoop(n *member, done int) {
	m := n.Machine
	proof.Assert("each command has one entry", m.log.end() == atEntry(m.log.end)+Index(done))
	n.tracksProposals()
	proof.Each(0, len(m.proposals), func(k int) {
		p := m.proposals[k]
		proof.Assert("no proposal is beyond the leader's log", p.Term < m.currentTerm || p.Index <= m.log.end())
	})
}

//proof:contract (*Node).settle
func settleContract(m *Node, out *machine.Output, n *member) []Proposal {
	proof.Assert("the machine is that of the member", n != nil && m != nil && n.Machine == m && out != nil)
	proof.Assert("a Flush commits nothing", !n.was.flushes)
	old := n.was.view.commit
	bounded(m.log.base)
	proof.Assert("written entries are newly committed",
		m.log.base <= old && old < m.commitIndex && m.commitIndex <= m.writtenEnd() && m.writtenEnd() <= m.log.end())
	n.areWaiting(m.proposals, old)
	areInOrder(m.proposals)
	settlingLoop(n, out)
	proof.Modifies(&m.proposals, &out.Replies, out.Replies)
	then, room, replies := proof.Now(), spare(m.proposals), out.Replies[:0]

	applied := m.settle(out)

	n.areApplied(applied, old+1)
	n.areWaiting(m.proposals, m.commitIndex)
	areInOrder(m.proposals)
	settlingLoop(n, out)
	proof.Assert("the queue keeps its room, or has new memory", proof.Same(spare(m.proposals), room) || proof.Fresh(then, m.proposals))
	proof.Assert("the application gets none of that room", proof.Disjoint(applied[:cap(applied)], spare(m.proposals)))
	proof.Assert("replies are only appended", proof.Same(out.Replies[:0], replies) || proof.Fresh(then, out.Replies))
	return applied
}

//proof:loop (*pending.Proposals).Settle 1
func settleLoop(n *member, q []Proposal, count int) {
	proof.Assert("the count is in the queue", 0 <= count && count <= len(q))
	n.areApplied(q[:count], n.was.view.commit+1)
}

//proof:loop (*pending.Proposals).Settle 2
func settleAllLoop(n *member, q, applied, waiting []Proposal, out *machine.Output, done int) {
	proof.Assert("the two lists have new memory of their own", proof.Fresh(proof.Entry(), applied) &&
		proof.Fresh(proof.Entry(), waiting) && proof.Disjoint(applied[:cap(applied)], waiting[:cap(waiting)]))
	isAppendedTo(func() []machine.Reply { return out.Replies })
	n.areApplied(applied, n.was.view.commit+1)
	n.areKept(waiting, q, done)
}

//proof:loop (*pending.Proposals).Abandon 1
func abandonLoop(n *member, queue *[]Proposal, waiting []Proposal, done int) {
	n.areKept(waiting, *queue, done)
}

// areKept is true of what a loop has kept of the first proposals of a queue.
func (n *member) areKept(kept, queue []Proposal, done int) {
	n.areWaiting(kept, n.Machine.commitIndex)
	areInOrder(kept)
	proof.Each(0, len(kept), func(k int) {
		proof.Each(done, len(queue), func(j int) { proof.Assert("the kept proposals come first", precedes(kept[k], queue[j])) })
	})
}

//proof:loop (*pending.Proposals).DropUnwritten 1
func dropLoop(q []Proposal, kept int, term, written uint64) {
	proof.Assert("the count is in the queue", 0 <= kept && kept <= len(q))
	proof.Each(kept, len(q), func(k int) {
		proof.Assert("only unwritten proposals are dropped", uint64(q[k].Term) == term && q[k].Index > written)
	})
}

//proof:contract (*Node).answerClients
func answerClientsContract(m *Node, out *machine.Output, n *member) {
	proof.Assert("the machine is that of the member", n != nil && m != nil && n.Machine == m && out != nil)
	proof.Assert("a leader abdicates with the transfer that it had", m.lead != nil && m.lead.transfer.id == n.was.transfer)
	reads, queue := m.lead.reads.Waiting, m.proposals
	isUnwritten := func(p Proposal) bool { return p.Term == m.currentTerm && p.Index > m.lead.written }
	proof.Each(0, len(reads), func(k int) {
		proof.Assert("the reads that wait have begun", proof.Holds(`HasBegun($1)`, readOf(reads[k].From, reads[k].ID)))
	})
	proof.Assert("the node has its ID", m.id == n.ID)
	proof.Each(0, len(queue), func(k int) {
		p := queue[k]
		proof.Assert("an unwritten proposal was so before the step", !isUnwritten(p) || n.was.hadUnwritten(n.proposed.byID(p.ID).at))
	})
	proof.Assert("the round is small", n.was.view.round < 1<<63)
	proof.Split(n.was.flushes)
	n.hasLastReplies(out)
	proof.Modifies(&m.lead.change, &m.proposals, &out.Replies, out.Replies)
	then, replies := proof.Now(), out.Replies[:0]

	m.answerClients(out)

	n.hasLastReplies(out)
	kept := len(m.proposals)
	proof.Assert("the queue keeps its beginning, and no room", kept <= len(queue) && proof.Same(m.proposals, queue[:kept:kept]))
	proof.Assert("the last proposal is written", kept == 0 || !isUnwritten(queue[kept-1]))
	proof.Assert("replies are only appended", proof.Same(out.Replies[:0], replies) || proof.Fresh(then, out.Replies))
}

//proof:loop (*pending.Reads).Fail 1
//proof:loop (*pending.Proposals).DropUnwritten 2
func abdicatingLoop(n *member, out *machine.Output) {
	isAppendedTo(func() []machine.Reply { return out.Replies })
	n.hasLastReplies(out)
}

// hasLastReplies is true of the replies so far, in a step in which a leader abdicates. The
// two cases have their own quantifiers, so that the solver gets only the one that applies.
func (n *member) hasLastReplies(out *machine.Output) {
	if n.was.flushes {
		proof.Each(0, len(out.Replies), func(i int) { n.endsWithRetirement(out.Replies[i]) })
	} else {
		proof.Each(0, len(out.Replies), func(i int) { n.endsWithLeadership(out.Replies[i]) })
	}
}

// These loops run when the commit index has risen or the node leaves, perhaps after an abdication.
//
//proof:loop (*pending.Proposals).Settle 2
//proof:loop (*pending.Proposals).Abandon 1
func settlingLoop(n *member, out *machine.Output) {
	if n.was.flushes {
		n.hasLastReplies(out)
		return
	}
	proof.Each(0, len(out.Replies), func(i int) {
		reply := out.Replies[i]
		if !n.isSettled(reply) {
			proof.Assert("a leader has only settled proposals", n.Machine.lead == nil)
			n.endsWithLeadership(reply)
		}
	})
}

// isSettled reports whether a reply follows from the commit index.
func (n *member) isSettled(reply machine.Reply) bool {
	return is[Unknown](reply.Result) || is[NotApplied](reply.Result) && n.Machine.isOverwritten(n.proposed.byID(reply.ID).at)
}

// endsWithRetirement is true of the replies of a leader that abdicates after its Flush.
func (n *member) endsWithRetirement(reply machine.Reply) {
	switch reply.Result.(type) {
	case ReadFailed:
		n.isRead(reply.ID)
	case LeadershipTransferred:
		n.isTransfer(reply.ID)
	default:
		n.isAnswer(reply, n.was.view.round+1) // from before it retires
	}
}

// endsWithLeadership is true of the replies of a leader that abdicates in any other step.
func (n *member) endsWithLeadership(reply machine.Reply) {
	switch reply.Result.(type) {
	case NotApplied:
		proof.Assert("only unwritten proposals are refused", n.was.hadUnwritten(n.proposed.byID(reply.ID).at))
	case ReadFailed:
		n.isRead(reply.ID)
	case LeadershipTransferred:
		n.isTransfer(reply.ID)
	default:
		proof.Assert("a leader that abdicates has no other answer", is[Unknown](reply.Result))
	}
}

// hasAnswered is true of a leader's replies so far in a step that confirms reads.
func (n *member) hasAnswered(out *machine.Output) {
	proof.Each(0, len(out.Replies), func(i int) { n.isAnswer(out.Replies[i], n.Machine.lead.reads.Round) })
}

// isAnswer is true of a reply of a leader that has begun at most some round.
func (n *member) isAnswer(reply machine.Reply, round uint64) {
	m := n.Machine
	switch r := reply.Result.(type) {
	case ReadAt:
		proof.Assert("a quorum has confirmed a read", m.confirms(m.id, reply.ID, r.Index, round))
	case MembersChanged:
		n.hasChanged(reply.ID, r.Index)
	default:
		proof.Assert("a leader has only settled proposals", n.isSettled(reply))
	}
}

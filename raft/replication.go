package raft

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
)

// propose appends a command to the leader's log (Raft §5.3; action Propose in
// spec/raft/Raft.tla). flush writes and sends the entry.
func (n *Node) propose(id machine.RequestID, data string, out *machine.Output) {
	out.Action = ActionPropose
	n.add(Entry{Term: n.currentTerm, Data: data})
	n.proposals = append(n.proposals, Proposal{n.log.last(), n.currentTerm, id})
}

// reserve makes room for that many proposals and their entries.
func (n *Node) reserve(proposals int) {
	proposalQueue.Reserve(&n.proposals, proposals)
	n.log.reserve(proposals)
}

// add appends an entry to the leader's log.
func (n *Node) add(e Entry) {
	n.log.add(e)
	n.lead.uncommitted += e.size()
}

// handleAppendRequest appends the leader's entries if the logs match before
// them (Raft §5.3; action HandleAppendRequest in spec/raft/Raft.tla).
func (n *Node) handleAppendRequest(from machine.NodeID, m AppendRequest, out *machine.Output) {
	if m.Term < n.currentTerm {
		out.Action = ActionHandleAppendRequest
		n.rejectOld(from, out)
		return
	}
	if n.role == Leader && m.Term == n.currentTerm || !n.possible(m) {
		return
	}
	out.Action = ActionHandleAppendRequest
	n.becomeFollower(m.Term, from, out)
	prev, prevTerm, entries := n.uncompacted(m)
	if !n.log.matches(prev, prevTerm) {
		n.reject(from, m, out)
		return
	}
	n.replace(prev, entries, out)
	matched := m.PrevIndex + Index(len(m.Entries))
	n.endRepair(matched, out)
	n.commit(min(m.Commit, matched), out)
	n.respond(from, AppendResponse{Term: n.currentTerm, Index: matched}, out)
}

// rejectOld answers a leader of an earlier term. The answer contains nothing
// but the current term: the sender may lead again by then, and must not take an
// answer to a message of its earlier term for an answer to one of its new term
// (R06 in mutants/scenarios.md). The answer does not wait for the disk: if this
// node forgets the term in a crash, that does no harm to a node that has
// adopted it.
func (n *Node) rejectOld(from machine.NodeID, out *machine.Output) {
	n.send(from, AppendResponse{Term: n.currentTerm, Rejected: true}, out)
}

// possible reports whether a leader can have sent m: the terms of its entries
// do not go down, and it does not contradict committed entries.
func (n *Node) possible(m AppendRequest) bool {
	if len(m.Entries) > 0 && !ascend(m.PrevTerm, m.Entries, m.Term) {
		return false
	}
	for i := range m.Entries {
		at := m.PrevIndex + 1 + Index(i)
		if at > n.commitIndex {
			break
		}
		if n.log.has(at) && n.log.term(at) != m.Entries[i].Term {
			return false
		}
	}
	return true
}

// uncompacted leaves out the entries up to the log's base: they are committed,
// so the leader has the same ones (R18 in mutants/scenarios.md).
func (n *Node) uncompacted(m AppendRequest) (prev Index, prevTerm Term, entries []Entry) {
	if m.PrevIndex >= n.log.base {
		return m.PrevIndex, m.PrevTerm, m.Entries
	}
	known := min(n.log.base-m.PrevIndex, Index(len(m.Entries)))
	return n.log.base, n.log.baseTerm, m.Entries[known:]
}

// reject tells the leader where the logs may match instead, so that it needs to
// ask about each term at most once (Raft §5.3). It acknowledges nothing, and so
// does not wait for the disk.
func (n *Node) reject(from machine.NodeID, m AppendRequest, out *machine.Output) {
	hint, known := n.log.lastOf(m.PrevIndex, m.PrevTerm)
	if !known {
		hint = n.log.base
	}
	n.send(from, AppendResponse{
		Term: n.currentTerm, Rejected: true, Index: m.PrevIndex, HintIndex: hint, HintTerm: n.log.term(hint),
	}, out)
}

// replace puts entries after prev. Entries that are already there stay, and so
// do all that follow them: the message may be an old one (Raft §5.3, R20 in
// mutants/scenarios.md). The log is truncated only if an entry conflicts.
func (n *Node) replace(prev Index, entries []Entry, out *machine.Output) {
	for len(entries) > 0 && n.log.matches(prev+1, entries[0].Term) {
		prev++
		entries = entries[1:]
	}
	if len(entries) == 0 {
		return
	}
	n.splice(prev, entries)
	out.Records = append(out.Records, Append{prev, entries})
	n.raiseBarrier()
}

// splice puts entries after prev, in place of all that followed it. The members
// change if a configuration is cut off or added.
func (n *Node) splice(prev Index, entries []Entry) {
	n.log.truncate(prev)
	n.log.add(entries...)
	if n.members.index > prev || slices.ContainsFunc(entries, changesMembers) {
		n.loadMembers()
	}
}

func changesMembers(e Entry) bool { return e.Kind == Members }

// handleAppendResponse notes which entries a follower has, and commits those
// that a quorum has (Raft §5.3, §5.4.2; action HandleAppendResponse in
// spec/raft/Raft.tla).
func (n *Node) handleAppendResponse(from machine.NodeID, m AppendResponse, out *machine.Output) {
	if m.Term > n.currentTerm {
		out.Action = ActionHandleAppendResponse
		n.becomeFollower(m.Term, None, out)
		return
	}
	if n.role != Leader || m.Term < n.currentTerm || m.Index > n.lead.written {
		return
	}
	f := n.lead.follower(from)
	if f == nil || n.quiet {
		return
	}
	out.Action = ActionHandleAppendResponse
	f.Active = n.config.CheckQuorum
	if m.Rejected {
		if m.Index > 0 && m.Index <= f.Match && n.lead.repairing(f) {
			f.Match = 0
		}
		hint, _ := n.log.lastOf(m.HintIndex, m.HintTerm)
		f.Reject(m.Index, hint)
	} else {
		f.Accept(m.Index)
		if f.State == progress.Snapshot && f.Match >= n.log.base {
			f.Replicate() // it has caught up without this snapshot, or with another one (R22 in mutants/scenarios.md)
		}
	}
	n.advanceCommit(out)
	if !m.Rejected {
		n.handOver(f, out)
	}
}

//go:build proof

package raft

// The invariants of loops, and the contracts of helpers. A loop that has none
// needs none: the verifier forgets what it writes. Other helpers are inlined.

import (
	"math"

	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
	"github.com/tenet-go/tenet/raft/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Sums of bytes and offsets in snapshots may wrap around. The
// directive covers all arithmetic of a function, also that on indexes. The
// theorems hold for the wrapped results, so safety does not depend on them.
//
//proof:wraps (*Node).add
//proof:wraps (*Node).Check
//proof:wraps (*Node).checkProposal
//proof:wraps (*Node).becomeLeader
//proof:wraps (*Node).advanceCommit
//proof:wraps (*Node).sendChunk
//proof:wraps (*log).from
//proof:wraps (*log).before
//proof:wraps (*progress.Inflight).Add
//proof:wraps (*progress.Inflight).Free
//proof:wraps (*progress.Follower).Full
func _() {}

func atEntry[T any](read func() T) T { return proof.At(proof.Entry(), read) }

// isAppendedTo says that a loop leaves a slice in its memory, or in new memory.
func isAppendedTo[T any](read func() []T) {
	proof.Assert("a slice is only appended to", proof.Fresh(proof.Entry(), read()) || proof.Same(read()[:0], atEntry(read)[:0]))
}

// The members.

//proof:contract (*Node).isWitness
func isWitnessContract(n *Node, id machine.NodeID) bool {
	proof.Assert("there is no witness", len(n.members.witnesses) == 0)
	is := n.isWitness(id)
	proof.Assert("no node is a witness", !is)
	return is
}

//proof:contract (quorum.Joint).Voters
func votersContract(j quorum.Joint) []machine.NodeID {
	then := proof.Now()
	voters := j.Voters()
	proof.Assert("the voters are a copy", proof.Fresh(then, voters))
	return voters
}

//proof:contract replog.Find
func findContract(members []replog.Member, id machine.NodeID) (replog.Member, bool) {
	m, ok := replog.Find(members, id)
	if !ok {
		findLoop(members, id, len(members))
	} else {
		proof.Assert("the member is in the list", proof.Exists(0, len(members), func(k int) bool { return members[k] == m }))
	}
	return m, ok
}

//proof:loop replog.Find 1
func findLoop(members []replog.Member, id machine.NodeID, done int) {
	proof.Each(0, done, func(k int) { proof.Assert("the member is not among those before", members[k].ID != id) })
}

//proof:contract (*Node).enlist
func enlistContract(n *Node) {
	proof.Assert("a leader has members", n != nil && n.config != nil && n.lead != nil && n.members != nil && n.lead.written < math.MaxUint64)
	n.knows(n.lead.followers)
	proof.Modifies(&n.lead.followers)
	then := proof.Now()
	n.enlist()
	proof.Assert("the followers have new memory", proof.Fresh(then, n.lead.followers))
	n.knows(n.lead.followers)
}

//proof:loop (*Node).enlist 1
func enlistLoop(n *Node, followers []progress.Follower) { n.knows(followers) }

//proof:loop (*Node).membersCommitted 1
func dismissLoop(n *Node, out *machine.Output) { n.hasLed(out) }

// The log.

//proof:loop (*Node).becomeLeader 1
//proof:loop (*Node).advanceCommit 1
func uncommittedLoop(i, i0 Index) { proof.Assert("the index grows", i >= i0) }

//proof:loop (*log).lastOf 1
func lastOfLoop(i, i0 Index) { proof.Assert("the index falls", i <= i0) }

//proof:loop (*log).before 1
func beforeLoop(at, i Index) { proof.Assert("the index falls", at <= i) }

//proof:loop (*log).from 1
func fromLoop(first, end, last Index) {
	proof.Assert("the end is in the range", first <= end && end <= last+1)
}

//proof:loop ascend 1
func ascendLoop(before, before0 Term, entries []Entry, done int) {
	proof.Assert("before is the term of the previous entry", done == 0 && before == before0 || done > 0 && before == entries[done-1].Term)
}

//proof:loop (*Node).replace 1
func replaceLoop(n *Node, prev, prev0 Index, entries, entries0 []Entry) {
	proof.Assert("entries are skipped", prev0 <= prev && prev-prev0 <= Index(len(entries0)) && proof.Same(entries, entries0[prev-prev0:]))
	proof.Assert("the log has the last skipped entry", prev == prev0 || n.log.holds(prev, entries0[prev-prev0-1].Term))
}

//proof:contract (*Node).splice
//proof:split (*Node).splice
func spliceContract(n *Node, prev Index, entries []Entry) {
	proof.Assert("a follower takes entries", n != nil && n.role == Follower && n.lead == nil && len(entries) > 0)
	l := &n.log
	n.hasLogUpTo(prev)
	n.hasMembers()
	proof.Assert("the leader has the entry before the new ones", leaderHas(n.currentTerm, l.at(prev)))
	areLeaders(n.currentTerm, prev, entries)
	proof.Assert("the entries are not in the log's room", proof.Disjoint(entries, spare(l.entries)))
	proof.Modifies(&l.entries, spare(l.entries), &n.members)
	then, old, last, end := proof.Now(), l.entries, l.at(l.end()), Append{prev, entries}.end()
	before := l.at(prev)

	n.splice(prev, entries)

	inherits(n.currentTerm, end)
	compare(last.term, n.currentTerm, before)
	proof.Assert("the log ends with the last entry", l.end() == end.index && l.at(end.index) == end)
	n.hasLogUpTo(end.index)
	n.hasMembers()
	keepsMemory := proof.Same(l.entries[:0], old[:0]) && len(l.entries) >= len(old)
	proof.Assert("the log grows into its room, or has new memory", keepsMemory || proof.Fresh(then, l.entries))
}

//proof:loop (*Node).request 1
func proposeAllLoop(n *Node) {
	proof.Assert("the written log stays", n.writtenEnd() <= n.log.end() && n.view() == atEntry(n.view))
	n.log.isWellFormed(n.snapshot)
	n.log.descends(n.writtenEnd())
	n.unwrittenAreOwn()
	n.hasMembersAt(n.members.index, n.members.data, n.log.end())
	proof.Assert("the node owns its spare capacity", proof.Owned(spare(n.log.entries)) && proof.Owned(spare(n.proposals)))
}

// The messages.

//proof:loop pending.Resolve 1
func resolveLoop(out *machine.Output, last machine.Seq, done int) {
	proof.Each(0, len(out.Sends), func(i int) {
		after := atEntry(func() machine.Seq { return out.Sends[i].After })
		if i < done && after == waits {
			after = last
		}
		proof.Assert("messages that wait get the last batch", out.Sends[i].After == after)
	})
}

//proof:loop (*Node).campaign 1
func campaignLoop(n *Node, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		m, ok := out.Sends[i].Message.(VoteRequest)
		proof.Assert("a request for a vote waits for the disk", out.Sends[i].After == waits)
		proof.Assert("a candidate names its last entry", ok && m.Term == n.currentTerm && m.LastIndex == n.log.end() && m.LastTerm == n.log.at(n.log.end()).term)
	})
}

//proof:loop (*Node).electionTimeout 1
func preVoteLoop(n *Node, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		m, ok := out.Sends[i].Message.(VoteRequest)
		proof.Assert("only pre-votes for the next term are requested", ok && m.Pre && m.Term == n.currentTerm+1)
	})
}

//proof:loop (*Node).call 1
//proof:loop (*Node).call 2
//proof:loop (*Node).sleep 1
func quietLoop(n *Node, out *machine.Output) {
	old := atEntry(func() int { return len(out.Sends) })
	proof.Each(0, len(out.Sends), func(i int) {
		switch m := out.Sends[i].Message.(type) {
		case Call:
		case SleepRequest:
			proof.Assert("a leader sends its term", m.Term == n.currentTerm)
		case ReadRequest:
			proof.Assert("a forwarded read stays", i < old && atEntry(func() bool { return out.Sends[i].Message == machine.Message(m) }))
		default:
			proof.Assert("a quiet node sends nothing else", false)
		}
	})
}

//proof:loop (*Node).sendHeartbeats 1
func heartbeatsLoop(n *Node, out *machine.Output) {
	isAppendedTo(func() []machine.Send { return out.Sends })
	n.hasLed(out)
}

//proof:loop (*Node).flush 1
//proof:loop (*Node).replicate 1
//proof:loop (*Node).heartbeatTimeout 1
//proof:loop (*Node).quorumTimeout 1
//proof:loop (*Node).takeSnapshot 1
func followersLoop(n *Node, out *machine.Output) {
	proof.Each(0, len(n.lead.followers), func(i int) { n.tracks(&n.lead.followers[i]) })
	n.hasLed(out)
}

//proof:loop (*Node).replicate 1
func replicateLoop(n *Node, f *progress.Follower) {
	proof.Assert("the log has the follower's next entry", f.Next > n.log.base)
}

//proof:loop (*progress.Inflight).Free 1
func freeLoop(w *progress.Inflight) { proof.Assert("answered messages were sent", w.InBounds()) }

//proof:contract (*Node).sendAppend
//nolint:unparam // it takes proof.Modifies for a panic
func sendAppendContract(n *Node, f *progress.Follower, prev Index, entries []Entry, out *machine.Output) {
	n.beginsSending(out)
	proof.Assert("a leader sends written entries of its log",
		f != nil && n.log.spans(prev) && n.hasWritten(AppendRequest{PrevIndex: prev, PrevTerm: n.log.termAt(prev), Entries: entries}))
	n.sendAppend(f, prev, entries, out)
	n.hasLed(out)
}

//proof:contract (*Node).sendChunk
//nolint:unparam // it takes proof.Modifies for a panic
func sendChunkContract(n *Node, f *progress.Follower, out *machine.Output) {
	n.beginsSending(out)
	proof.Assert("there is a follower", f != nil && n.config != nil)
	n.sendChunk(f, out)
	n.hasLed(out)
}

//proof:contract (*Node).sendHeartbeats
func sendHeartbeatsContract(n *Node, out *machine.Output) {
	n.beginsSending(out)
	n.sendHeartbeats(out)
	n.hasLed(out)
}

// beginsSending begins the contract of a function with which a leader sends.
func (n *Node) beginsSending(out *machine.Output) {
	bounded(n.log.base)
	proof.Assert("a leader without witnesses sends", n.lead != nil && n.lead.written <= n.log.end() && n.members != nil && len(n.members.witnesses) == 0)
	n.hasLed(out)
	proof.Modifies(&out.Sends, out.Sends)
}

// hasLed is true of what a leader has sent so far in a step.
func (n *Node) hasLed(out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) { n.leads(out.Sends[i].To, out.Sends[i].Message, n.lead.reads.Round) })
}

// The reads.

//proof:loop (*pending.Reads).BeginRound 1
func beginRoundLoop(rs *pending.Reads, done int) {
	proof.Each(0, len(rs.Waiting), func(i int) {
		round := atEntry(func() uint64 { return rs.Waiting[i].Round })
		if i < done && round == 0 {
			round = rs.Round
		}
		proof.Assert("reads without a round get the new one", rs.Waiting[i].Round == round)
	})
}

//proof:loop (*pending.Reads).Serve 1
func serveLoop(n *Node, rs *pending.Reads, waiting []pending.Read, out *machine.Output, done int) {
	proof.Assert("the reads are filtered in place", len(waiting) <= done && proof.Same(waiting, rs.Waiting[:len(waiting)]))
	isAppendedTo(func() []machine.Send { return out.Sends })
	isAppendedTo(func() []machine.Reply { return out.Replies })
	n.readsWait()
	n.hasLed(out)
}

//proof:loop (*pending.Reads).Serve 1
func servedLoop(n *member, out *machine.Output) { n.hasAnswered(out) }

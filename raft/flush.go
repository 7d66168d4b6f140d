package raft

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
)

// flush writes and sends the entries that were added since the last flush
// (action Flush in spec/raft/Raft.tla). The leader's disk writes at the same
// time as the followers' disks (thesis §10.2.1).
func (n *Node) flush(out *machine.Output) {
	if n.role != Leader {
		return
	}
	advances := n.isNextPhaseDue()
	if advances {
		n.configure(n.members.advanced())
	}
	l := n.lead
	acts := l.written < n.log.last()
	if acts {
		entries := n.log.between(l.written+1, n.log.last())
		out.Records = append(out.Records, Append{l.written, entries})
		l.written = n.log.last()
		n.stampLease()
	}
	if n.lead.reads.BeginRound() {
		n.sendHeartbeats(out)
		acts = true
	}
	for i := range l.followers {
		acts = n.replicate(&l.followers[i], out) || acts
	}
	// A leader that has just begun a phase is needed to commit it.
	retires := !advances && n.mustRetire()
	if !acts && !retires {
		return
	}
	out.Action = ActionFlush
	l.idle = 0
	n.confirmReads(out)
	if retires {
		n.retire(out)
	}
}

// replicate sends a follower as many entries as the limits allow (Raft §5.3).
// It reports whether it has sent a message.
func (n *Node) replicate(f *progress.Follower, out *machine.Output) bool {
	n.lookForSnapshot(f)
	if f.State != progress.Replicate {
		if f.Paused {
			return false
		}
		n.ask(f, out)
		return true
	}
	sent, last := false, n.sendable(f)
	for f.Next <= last && !f.Full(n.config.MaxInflightEntries, n.config.MaxInflightBytes) {
		entries, size := n.log.from(f.Next, last, n.config.MaxMessageBytes)
		n.sendAppend(f, f.Next-1, entries, out)
		f.CommitSent = true
		f.Next += Index(len(entries))
		f.Inflight.Add(f.Next-1, size)
		sent = true
	}
	if !sent && !f.CommitSent {
		n.tell(f, out)
		sent = true
	}
	return sent
}

// lookForSnapshot switches to sending a snapshot if the log no longer has the
// entries that the follower needs (Raft §7).
func (n *Node) lookForSnapshot(f *progress.Follower) {
	if f.State != progress.Snapshot && f.Next <= n.log.base {
		f.Snapshot()
	}
}

// ask sends a probe or a chunk of a snapshot. The next one is not sent before
// the follower has answered.
func (n *Node) ask(f *progress.Follower, out *machine.Output) {
	f.Paused = true
	if f.State == progress.Snapshot {
		n.sendChunk(f, out)
		return
	}
	var entries []Entry
	if last := n.sendable(f); f.Next <= last {
		entries, _ = n.log.from(f.Next, last, n.config.MaxMessageBytes)
	}
	n.sendAppend(f, f.Next-1, entries, out)
	f.CommitSent = true
}

// tell sends an AppendRequest without entries. It says that the leader is
// there, and carries the commit index. A follower that has missed earlier
// entries rejects it. If a probe was lost, the answer says whether the logs
// match there. A follower that is being sent a snapshot accepts the message if
// it no longer needs the snapshot. Only a follower in the state Replicate is
// sure to learn the whole commit index from it.
func (n *Node) tell(f *progress.Follower, out *machine.Output) {
	n.sendAppend(f, max(f.Next, n.log.base+1)-1, nil, out)
	f.CommitSent = f.CommitSent || f.State == progress.Replicate
}

func (n *Node) sendAppend(f *progress.Follower, prev Index, entries []Entry, out *machine.Output) {
	if n.isWitness(f.ID) {
		n.sendToWitness(f.ID, prev, entries, out)
		return
	}
	if last := len(out.Sends) - 1; last >= 0 && !n.isWitness(out.Sends[last].To) && sameAppend(out.Sends[last].Message, prev, entries) {
		n.send(f.ID, out.Sends[last].Message, out)
		return
	}
	n.send(f.ID, AppendRequest{Term: n.currentTerm, PrevIndex: prev, PrevTerm: n.log.term(prev), Entries: entries, Commit: n.commitIndex}, out)
}

// sameAppend reports whether m, a message of this step, has these entries.
// Followers that need the same entries are sent the same message.
func sameAppend(m machine.Message, prev Index, entries []Entry) bool {
	a, ok := m.(AppendRequest)
	return ok && a.PrevIndex == prev && len(a.Entries) == len(entries)
}

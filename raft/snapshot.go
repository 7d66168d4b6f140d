package raft

import (
	"slices"

	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
)

// takeSnapshot drops the entries that a snapshot of the application covers,
// except the last Config.TrailingEntries of them (Raft §7; action TakeSnapshot
// in spec/raft/Raft.tla). Followers that are being sent an older snapshot are
// then sent the new one, from its beginning.
func (n *Node) takeSnapshot(id machine.RequestID, op TakeSnapshot, out *machine.Output) {
	out.Action = ActionTakeSnapshot
	n.snapshot = n.snapshotAt(op.Index)
	n.snapshot.Size, n.snapshot.Handle = op.Size, op.Handle
	n.log.compact(n.log.before(op.Index, n.config.TrailingEntries, n.config.trailingBytes))
	out.Records = append(out.Records, Compact{n.snapshot, n.log.base})
	out.Reply(id, SnapshotTaken{op.Index}, waits)
	if n.role != Leader {
		return
	}
	for i := range n.lead.followers {
		if f := &n.lead.followers[i]; f.State == progress.Snapshot {
			f.Snapshot()
		}
	}
}

// SendingSnapshot reports whether the node is sending its newest snapshot to a
// follower that answers. If the application took another snapshot, sending
// would begin again with the new one. So a host should postpone snapshots
// meanwhile. Package replicated does, until the log has four times its usual
// size. SendingSnapshot makes Node a machine.SnapshotSender.
func (n *Node) SendingSnapshot() bool {
	return n.lead != nil && slices.ContainsFunc(n.lead.followers, func(f progress.Follower) bool {
		return f.State == progress.Snapshot && (!f.Stalled || f.Active) // a chunk may take long on a slow link
	})
}

// sendChunk sends the chunk of the newest snapshot that the follower wants next.
func (n *Node) sendChunk(f *progress.Follower, out *machine.Output) {
	if n.isWitness(f.ID) {
		n.send(f.ID, BareSnapshot{n.currentTerm, n.snapshot.bare()}, out)
		return
	}
	length := min(n.config.ChunkBytes, n.snapshot.Size-f.Offset)
	n.send(f.ID, SnapshotRequest{Term: n.currentTerm, Snapshot: n.snapshot, Offset: f.Offset, Length: length}, out)
}

// handleSnapshotRequest takes the next chunk of a snapshot. With the last chunk
// it installs the snapshot (Raft §7; action HandleSnapshotRequest in
// spec/raft/Raft.tla).
func (n *Node) handleSnapshotRequest(from machine.NodeID, m SnapshotRequest, out *machine.Output) {
	if m.Term < n.currentTerm {
		out.Action = ActionHandleSnapshotRequest
		n.rejectOld(from, out)
		return
	}
	if n.role == Leader && m.Term == n.currentTerm || !m.possible() {
		return
	}
	out.Action = ActionHandleSnapshotRequest
	n.becomeFollower(m.Term, from, out)
	s, wanted := m.Snapshot, n.incoming.wants(m.Snapshot)
	switch {
	case s.Index <= n.commitIndex:
		n.endRepair(s.Index, out)
		n.respond(from, AppendResponse{Term: n.currentTerm, Index: s.Index}, out)
	case m.Offset != wanted:
		n.respond(from, SnapshotResponse{Term: n.currentTerm, Snapshot: s, Offset: wanted}, out)
	case m.Offset+m.Length < s.Size:
		n.incoming = Incoming{s, m.Offset + m.Length}
		out.Records = append(out.Records, Chunk(n.incoming))
		n.respond(from, SnapshotResponse{Term: n.currentTerm, Snapshot: s, Offset: n.incoming.Offset}, out)
	default:
		n.install(s, out)
		n.respond(from, AppendResponse{Term: n.currentTerm, Index: s.Index}, out)
	}
}

// possible reports whether a leader can have sent m.
func (m *SnapshotRequest) possible() bool {
	s := &m.Snapshot
	return pending.ValidChunk(m.Part()) && s.Term > 0 && s.Term <= m.Term && s.check() == nil
}

// install replaces the log up to the snapshot's last entry with the snapshot,
// and the whole log if it conflicts (Raft §7, R17 in mutants/scenarios.md). One
// record does both.
func (n *Node) install(s SnapshotMeta, out *machine.Output) {
	n.incoming = Incoming{}
	n.snapshot = s
	n.log.install(s)
	n.commitIndex = s.Index
	out.Records = append(out.Records, Install{s})
	n.loadMembers()
	n.raiseBarrier()
	n.endRepair(s.Index, out)
	if !s.Bare {
		out.Apply(RestoreSnapshot{s}, 0)
	}
	proposalQueue.Abandon(&n.proposals, s.Index, out)
}

// handleSnapshotResponse continues with the chunk that the follower wants
// (action HandleSnapshotResponse in spec/raft/Raft.tla). An answer about a
// snapshot that is no longer the newest only shows that the follower is there.
// The same is true of an answer that wants the chunk that is already on its
// way: otherwise each chunk that arrives twice would cause one more chunk to be
// sent.
func (n *Node) handleSnapshotResponse(from machine.NodeID, m SnapshotResponse, out *machine.Output) {
	if m.Term > n.currentTerm {
		out.Action = ActionHandleSnapshotResponse
		n.becomeFollower(m.Term, None, out)
		return
	}
	if n.role != Leader || m.Term < n.currentTerm {
		return
	}
	f := n.lead.follower(from)
	if f == nil {
		return
	}
	out.Action = ActionHandleSnapshotResponse
	f.Active = n.config.CheckQuorum
	if f.State == progress.Snapshot && m.Snapshot == n.snapshot && m.Offset < n.snapshot.Size && m.Offset != f.Offset {
		f.Want(m.Offset)
	}
}

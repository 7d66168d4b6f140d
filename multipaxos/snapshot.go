package multipaxos

import (
	"slices"

	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/machine"
)

// takeSnapshot drops the votes for slots that a snapshot of the application
// covers, except the last Config.TrailingEntries of them (action TakeSnapshot in
// spec/multipaxos/MultiPaxos.tla). Followers that are being sent an older snapshot
// are then sent the new one, from its beginning.
func (n *Node) takeSnapshot(id machine.RequestID, op TakeSnapshot, out *machine.Output) {
	out.Action = ActionTakeSnapshot
	n.snapshotRoster = n.log.rosterAt(op.Snapshot.Index, n.snapshot.Index, n.snapshotRoster)
	n.snapshot = op.Snapshot
	n.log.compact(n.log.before(op.Snapshot.Index, n.config.TrailingEntries, n.config.trailingBytes))
	out.Records = append(out.Records, Compact{n.snapshot, n.log.base})
	out.Reply(id, SnapshotTaken{op.Snapshot.Index}, waits)
	if n.role != Leader {
		return
	}
	for i := range n.lead.followers {
		switch f := &n.lead.followers[i]; f.sending {
		case Snapshot:
			f.begin(Snapshot, 0)
		case Replicate:
			f.bytes = n.log.size(f.match+1, f.next-1)
		case Probe:
		}
	}
}

// SendingSnapshot reports whether the node is sending its newest snapshot to a
// follower that responds. It makes Node a machine.SnapshotSender.
func (n *Node) SendingSnapshot() bool {
	return n.lead != nil && slices.ContainsFunc(n.lead.followers, func(f follower) bool {
		return f.sending == Snapshot && (!f.stalled || f.active) // a chunk may take long on a slow link
	})
}

// sendChunk sends the chunk of the newest snapshot that the follower wants next.
func (n *Node) sendChunk(f *follower, out *machine.Output) {
	f.paused = true
	length := min(n.config.ChunkBytes, n.snapshot.Size-f.offset)
	n.send(f.id, SnapshotRequest{n.promised, n.snapshot, f.offset, length, n.snapshotRoster}, out)
}

// handleSnapshotRequest takes the next chunk of a snapshot. With the last chunk it
// installs the snapshot (action HandleSnapshotRequest in
// spec/multipaxos/MultiPaxos.tla).
func (n *Node) handleSnapshotRequest(from machine.NodeID, m SnapshotRequest, out *machine.Output) {
	if m.Ballot.Compare(n.promised) < 0 {
		out.Action = ActionHandleSnapshotRequest
		n.reject(from, out)
		return
	}
	if !m.possible() {
		return
	}
	out.Action = ActionHandleSnapshotRequest
	n.follow(m.Ballot, from, out)
	s, wanted := m.Snapshot, n.incoming.wants(m.Snapshot)
	switch {
	case s.Index <= n.chosen:
		n.respond(from, Accepted{m.Ballot, 0, n.accepted(), n.life}, out)
	case m.Offset != wanted:
		n.respond(from, SnapshotResponse{m.Ballot, s, wanted}, out)
	case m.Offset+m.Length < s.Size:
		n.incoming = Incoming{s, m.Offset + m.Length}
		out.Records = append(out.Records, Chunk(n.incoming))
		n.respond(from, SnapshotResponse{m.Ballot, s, n.incoming.Offset}, out)
	default:
		n.install(s, m.Roster, out)
		n.respond(from, Accepted{m.Ballot, 0, n.accepted(), n.life}, out)
	}
}

// possible reports whether a leader can have sent m.
func (m SnapshotRequest) possible() bool {
	return pending.ValidChunk(m.Part()) && fits(m.Roster, m.Snapshot.Index)
}

// install puts a snapshot in the place of the votes up to its index. What was
// chosen there is known by its effects only.
func (n *Node) install(s machine.Blob, roster string, out *machine.Output) {
	n.incoming = Incoming{}
	n.snapshot = s
	n.log.install(s.Index, n.promised)
	n.chosen = s.Index
	out.Records = append(out.Records, Install{s, roster})
	n.snapshotRoster = roster
	n.adopt(n.config.first.or(roster), out)
	out.Apply(RestoreSnapshot{s}, 0)
	proposalQueue.Abandon(&n.proposals, s.Index, out)
}

// handleSnapshotResponse continues with the chunk that the follower wants (action
// HandleSnapshotResponse in spec/multipaxos/MultiPaxos.tla). An answer about a
// snapshot that is no longer the newest only shows that the follower is there. The
// same is true of an answer that wants the chunk that is already on its way:
// otherwise each chunk that arrives twice would cause one more chunk to be sent.
func (n *Node) handleSnapshotResponse(from machine.NodeID, m SnapshotResponse, out *machine.Output) {
	if n.role != Leader || m.Ballot != n.promised || n.lead.follower(from) == nil {
		return
	}
	out.Action = ActionHandleSnapshotResponse
	f := n.lead.follower(from)
	f.active = true
	if f.sending == Snapshot && m.Snapshot == n.snapshot && m.Offset < n.snapshot.Size && m.Offset != f.offset {
		f.want(m.Offset)
	}
}

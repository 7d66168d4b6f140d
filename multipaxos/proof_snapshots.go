//go:build proof

package multipaxos

// A snapshot is labeled with the slot of the state that it holds.
//
// Only the application knows which state some bytes hold. It reports the slot
// with their size and handle, in a machine.Blob, which is the snapshot's label.
// This file shows that a node gets a label only from that report, or from a
// leader's message. The rest of the proof shows that the node's snapshot is the
// one that it writes (takes), recovers (numbers), sends (maySendNow) and tells the
// application to restore (mayApply). So each label in a cluster is one that an
// application has reported.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// snapshots are those that a node has, in whole or in part.
type snapshots struct {
	newest   machine.Blob
	incoming Incoming
}

// labelsSnapshots says how a step may change the snapshots that a node had.
func (n *Node) labelsSnapshots(was *snapshots, in machine.Input, out *machine.Output) {
	switch in := in.(type) {
	case machine.Receive:
		if m, ok := in.Message.(SnapshotRequest); ok {
			n.hasReceived(was, m)
			return
		}
	case machine.Request:
		switch op := in.Op.(type) {
		case TakeSnapshot:
			n.hasTaken(was, op, out)
			return
		case ReplaceSnapshot:
			n.hasTaken(was, TakeSnapshot(op), out)
			return
		}
	}
	if n.snapshot != was.newest || n.incoming != was.incoming {
		proof.Assert("no other input changes a snapshot", false)
	}
}

func (n *Node) hasTaken(was *snapshots, op TakeSnapshot, out *machine.Output) {
	proof.Assert("a request leaves the incoming snapshot unchanged", n.incoming == was.incoming)
	if len(out.Replies) == 0 {
		proof.Assert("a refused snapshot is not taken", n.snapshot == was.newest)
		return
	}
	proof.Assert("a snapshot has the label that the application has reported", n.snapshot == op.Snapshot)
	taken, ok := out.Replies[0].Result.(SnapshotTaken)
	proof.Assert("SnapshotTaken has the reported slot", len(out.Replies) == 1 && ok && taken.Index == op.Snapshot.Index)
}

// hasReceived says that a label covers only the bytes that were sent with it.
func (n *Node) hasReceived(was *snapshots, m SnapshotRequest) {
	if n.snapshot == was.newest && n.incoming == was.incoming {
		return
	}
	var arrived uint64
	if was.incoming.Snapshot == m.Snapshot {
		arrived = was.incoming.Offset
	}
	proof.Assert("a chunk follows the bytes of its own snapshot", m.Offset == arrived)
	if n.snapshot == was.newest {
		proof.Assert("a chunk keeps its label", n.incoming == Incoming{m.Snapshot, m.Offset + m.Length})
		return
	}
	proof.Assert("an installed snapshot keeps its label", n.snapshot == m.Snapshot)
	proof.Assert("an installed snapshot has all of its bytes", m.Offset+m.Length == m.Snapshot.Size)
}

// The host finds the bytes of a snapshot by its label. It sends those that Part
// names, and may delete those that Blobs does not list.
//
//proof:theorem
func bytesAreNamed(m SnapshotRequest, s Storage) {
	part := machine.Part{Blob: m.Snapshot, Offset: m.Offset, Length: m.Length}
	proof.Assert("a message names the bytes of its chunk", m.Part() == part)

	blobs := s.Blobs()
	if s.snapshot.Index > 0 {
		proof.Assert("the host keeps the bytes of the snapshot", len(blobs) > 0 && blobs[0] == s.snapshot)
	}
	if s.incoming.Offset > 0 {
		proof.Assert("the host keeps the bytes that have arrived", len(blobs) > 0 && blobs[len(blobs)-1] == s.incoming.Snapshot)
	}
}

package raft

import (
	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/machine"
)

// read notes a read. It is answered when the node is sure that it still leads
// (ReadIndex, thesis §6.4; action Read in spec/raft/Raft.tla).
func (n *Node) read(id machine.RequestID, out *machine.Output) {
	out.Action = ActionRead
	if !n.readByLease(id, n.id, out) {
		n.waitForRound(id, n.id)
	}
}

// forwardRead passes a read on to the leader (thesis §6.4; action ForwardRead
// in spec/raft/Raft.tla). If the request or the answer is lost, the read is
// never answered, and the client must ask again.
func (n *Node) forwardRead(id machine.RequestID, out *machine.Output) {
	out.Action = ActionForwardRead
	n.send(n.leader, ReadRequest{id}, out)
}

// handleReadRequest does the same as read, for a client of a follower (thesis
// §6.4; action HandleReadRequest in spec/raft/Raft.tla). A request that arrives
// twice is answered twice, which does no harm.
func (n *Node) handleReadRequest(from machine.NodeID, m ReadRequest, out *machine.Output) {
	if n.role != Leader {
		return
	}
	out.Action = ActionHandleReadRequest
	if !n.readByLease(m.ID, from, out) {
		n.waitForRound(m.ID, from)
	}
}

// waitForRound notes a read, which must wait until the larger of two indexes is
// committed: the current commit index and the leader's own first entry. By
// then, everything that was acknowledged before the read is committed, too (R05
// in mutants/scenarios.md).
func (n *Node) waitForRound(id machine.RequestID, from machine.NodeID) {
	n.lead.reads.Add(id, from, max(n.commitIndex, n.lead.start))
}

// handleReadResponse passes the leader's answer on (thesis §6.4; action
// HandleReadResponse in spec/raft/Raft.tla).
func (n *Node) handleReadResponse(m ReadResponse, out *machine.Output) {
	out.Action = ActionHandleReadResponse
	out.Reply(m.ID, ReadAt{m.Index}, 0)
}

// confirmReads answers the reads whose index is committed and whose round a
// quorum has answered: only rounds that began after the read count (thesis
// §6.4, R06 in mutants/scenarios.md).
func (n *Node) confirmReads(out *machine.Output) {
	l := n.lead
	if len(l.reads.Waiting) == 0 {
		return
	}
	confirmed := n.quorumRound()
	l.reads.Serve(n.commitIndex, func(round uint64) bool { return round <= confirmed }, func(r pending.Read) {
		if r.From == n.id {
			out.Reply(r.ID, ReadAt{r.Index}, 0)
		} else {
			n.send(r.From, ReadResponse{r.ID, r.Index}, out)
		}
	})
}

// quorumRound returns the latest round that a quorum has answered.
func (n *Node) quorumRound() uint64 {
	return n.quorum().Committed(func(id machine.NodeID) uint64 {
		if id == n.id {
			return n.lead.reads.Round
		}
		if f := n.lead.follower(id); f != nil {
			return f.Round
		}
		return 0
	})
}

package multipaxos

import (
	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/machine"
)

// read notes a read. It is answered when the node is sure that it still leads
// (action Read in spec/multipaxos/MultiPaxos.tla).
func (n *Node) read(id machine.RequestID, out *machine.Output) {
	out.Action = ActionRead
	if index, until := n.Lease(); n.now < until {
		out.Reply(id, ReadAt{index}, 0)
		return
	}
	n.waitForRound(id, n.id)
}

// forwardRead passes a read on to the leader (action ForwardRead in
// spec/multipaxos/MultiPaxos.tla). If the request or the answer is lost, the read
// is never answered, and the client must ask again.
func (n *Node) forwardRead(id machine.RequestID, out *machine.Output) {
	out.Action = ActionForwardRead
	n.send(n.leader, ReadRequest{id}, out)
}

// handleReadRequest does the same as read, for a client of a follower (action
// HandleReadRequest in spec/multipaxos/MultiPaxos.tla). A request that arrives
// twice is answered twice, which does no harm.
func (n *Node) handleReadRequest(from machine.NodeID, m ReadRequest, out *machine.Output) {
	if n.role != Leader {
		return
	}
	out.Action = ActionHandleReadRequest
	if index, until := n.Lease(); n.now < until {
		n.send(from, ReadResponse{m.ID, index}, out)
		return
	}
	n.waitForRound(m.ID, from)
}

// waitForRound notes a read. What was applied anywhere before it is in the slots
// that the leader knows to be chosen, or that phase 1 has found.
func (n *Node) waitForRound(id machine.RequestID, from machine.NodeID) {
	n.lead.reads.Add(id, from, max(n.chosen, n.lead.start))
}

// handleReadResponse passes the leader's answer on (action HandleReadResponse in
// spec/multipaxos/MultiPaxos.tla).
func (n *Node) handleReadResponse(m ReadResponse, out *machine.Output) {
	out.Action = ActionHandleReadResponse
	out.Reply(m.ID, ReadAt{m.Index}, 0)
}

// confirmReads answers the reads whose slot is chosen and whose round a quorum of
// phase 2 has answered: only rounds that began after the read count.
func (n *Node) confirmReads(out *machine.Output) {
	n.lead.reads.Serve(n.chosen, n.confirmed, func(r pending.Read) {
		if r.From == n.id {
			out.Reply(r.ID, ReadAt{r.Index}, 0)
		} else {
			n.send(r.From, ReadResponse{r.ID, r.Index}, out)
		}
	})
}

// confirmed reports whether a quorum of phase 2 has answered a round or a later
// one.
func (n *Node) confirmed(round uint64) bool {
	follow := n.lead.self
	for i := range n.lead.followers {
		if f := &n.lead.followers[i]; f.round >= round {
			follow |= f.self
		}
	}
	return n.roster.nodes.Phase2(follow)
}

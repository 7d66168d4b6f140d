package multipaxos

import "github.com/tenet-go/tenet/machine"

// heartbeatTimeout tells all followers that the leader is there (action
// HeartbeatTimeout in spec/multipaxos/MultiPaxos.tla).
func (n *Node) heartbeatTimeout(out *machine.Output) {
	if n.role != Leader {
		return
	}
	out.Action = ActionHeartbeatTimeout
	n.heartbeat(out)
}

// heartbeat tells all followers what is chosen, and asks what they have accepted,
// which shows whether messages were lost.
func (n *Node) heartbeat(out *machine.Output) {
	n.askForLease()
	for i := range n.lead.followers {
		f := &n.lead.followers[i]
		f.late = f.sending == Replicate && f.next > f.match+1
		n.sendAccept(f, nil, out)
	}
	n.sendAll(Heartbeat{n.promised, n.lead.reads.Round, true}, 0, out)
	out.SetTimer(HeartbeatTimer)
}

// handleHeartbeat answers that the node follows the leader (action
// HandleHeartbeat in spec/multipaxos/MultiPaxos.tla).
//
// HeartbeatResponse does not wait for the disk, not even until the promise of the
// ballot is durable. It says that the node has promised no higher ballot so far.
// Each quorum of phase 1 has a node in common with each quorum of phase 2, so a
// leader that gets this answer from a quorum of phase 2 was not replaced before.
func (n *Node) handleHeartbeat(from machine.NodeID, m Heartbeat, out *machine.Output) {
	out.Action = ActionHandleHeartbeat
	if m.Ballot.Compare(n.promised) < 0 {
		n.reject(from, out)
		return
	}
	n.follow(m.Ballot, from, out)
	n.grantLease()
	n.send(from, HeartbeatResponse{m.Ballot, m.Round, n.roster.Index, n.life}, out)
	if m.Ask {
		n.respond(from, Accepted{m.Ballot, 0, n.accepted(), n.life}, out)
	}
}

// handleHeartbeatResponse notes that a node follows, and which round it has
// answered (action HandleHeartbeatResponse in spec/multipaxos/MultiPaxos.tla).
func (n *Node) handleHeartbeatResponse(from machine.NodeID, m HeartbeatResponse, out *machine.Output) {
	if n.role != Leader || m.Ballot != n.promised {
		return
	}
	f := n.lead.follower(from)
	if f == nil || f.life != m.Life {
		return
	}
	out.Action = ActionHandleHeartbeatResponse
	f.active = true
	if m.Roster >= n.roster.Index {
		f.round = max(f.round, m.Round)
	}
	n.extendLease()
	n.confirmReads(out)
}

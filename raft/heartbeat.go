package raft

import "github.com/tenet-go/tenet/machine"

// heartbeatTimeout tells all followers that the leader is there (Raft §5.2;
// action HeartbeatTimeout in spec/raft/Raft.tla). Their answers show which
// messages were lost, but may have to wait for their disks. If a quorum check
// or a read needs to know that they follow, they are also sent a Heartbeat,
// which they answer at once.
func (n *Node) heartbeatTimeout(out *machine.Output) {
	if n.role != Leader {
		return
	}
	if n.maySleep() {
		n.sleep(out)
		return
	}
	out.Action = ActionHeartbeatTimeout
	if n.barrier > 0 {
		n.advanceCommit(out) // the lease of an earlier leader may be over
	}
	for i := range n.lead.followers {
		f := &n.lead.followers[i]
		n.lookForSnapshot(f)
		n.tell(f, out)
	}
	if n.config.CheckQuorum || len(n.lead.reads.Waiting) > 0 {
		n.sendHeartbeats(out)
	}
	out.SetTimer(HeartbeatTimer)
}

// sendHeartbeats asks all followers whether they still follow the leader.
func (n *Node) sendHeartbeats(out *machine.Output) {
	var m machine.Message = Heartbeat{n.currentTerm, n.lead.reads.Round}
	for i := range n.lead.followers {
		n.send(n.lead.followers[i].ID, m, out)
	}
}

// handleHeartbeat answers that the node follows the leader (thesis §6.4; action
// HandleHeartbeat in spec/raft/Raft.tla).
//
// The answer does not wait for the disk, not even until the term in it is
// durable. It tells the leader that no leader of a later term was elected
// before, because all nodes that elect a leader have their votes on disk. A
// node that forgets its answer in a crash may help to elect a leader of a term
// in between, but that leader commits nothing: a quorum has gone on to the
// later term.
func (n *Node) handleHeartbeat(from machine.NodeID, m Heartbeat, out *machine.Output) {
	if m.Term < n.currentTerm {
		out.Action = ActionHandleHeartbeat
		n.rejectOld(from, out)
		return
	}
	if n.role == Leader && m.Term == n.currentTerm {
		return
	}
	out.Action = ActionHandleHeartbeat
	n.becomeFollower(m.Term, from, out)
	n.send(from, HeartbeatResponse(m), out)
}

// handleHeartbeatResponse notes that a node follows, and which round it has
// answered (thesis §6.2, §6.4; action HandleHeartbeatResponse in
// spec/raft/Raft.tla).
func (n *Node) handleHeartbeatResponse(from machine.NodeID, m HeartbeatResponse, out *machine.Output) {
	if n.role != Leader || m.Term != n.currentTerm {
		return
	}
	f := n.lead.follower(from)
	if f == nil || n.quiet {
		return
	}
	out.Action = ActionHandleHeartbeatResponse
	f.Active = n.config.CheckQuorum
	f.Round = max(f.Round, m.Round)
	n.confirmReads(out)
}

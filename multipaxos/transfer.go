package multipaxos

import "github.com/tenet-go/tenet/machine"

// transfer is a leadership transfer that is under way.
type transfer struct {
	id machine.RequestID // 0 if there is none
	to machine.NodeID    // None means the first follower that answers that it has all entries
}

// transferLeadership begins a leadership transfer (action TransferLeadership in
// spec/multipaxos/MultiPaxos.tla). Until it ends, Check refuses proposals. The
// followers are asked what they have accepted: the target must answer, and must
// have everything.
func (n *Node) transferLeadership(id machine.RequestID, op TransferLeadership, out *machine.Output) {
	out.Action = ActionTransferLeadership
	n.lead.transfer = transfer{id, op.To}
	n.sendAll(Heartbeat{n.promised, n.lead.reads.Round, true}, 0, out)
	out.SetTimer(QuorumTimer)
}

// handOver tells a follower that has just answered to take over, if it is the
// target and has accepted everything. If the message is repeated, it does no harm:
// the follower has promised a higher ballot by then.
func (n *Node) handOver(f *follower, out *machine.Output) {
	t := &n.lead.transfer
	if t.id == 0 || f.self == 0 || t.to != None && t.to != f.id || f.match < n.log.last() {
		return
	}
	t.to = f.id
	n.lead.lease.Released = n.config.lease > 0
	n.send(f.id, TakeOver{n.promised}, out)
}

// handleTakeOver begins a ballot at once, because the leader has asked for it
// (action HandleTakeOver in spec/multipaxos/MultiPaxos.tla). A message of an
// earlier leader does nothing. A message that arrives after the leader has given
// up the transfer causes a needless ballot.
func (n *Node) handleTakeOver(m TakeOver, out *machine.Output) {
	if m.Ballot != n.promised || n.role != Follower || !n.mayLead() || n.bound(m.Ballot) {
		return
	}
	out.Action = ActionHandleTakeOver
	n.follow(n.promised, None, out)
	out.SetTimer(ElectionTimer)
	n.prepare(m.Ballot, out)
}

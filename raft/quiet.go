package raft

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
	"github.com/tenet-go/tenet/rsm/replog"
)

// idleTimeouts is how often the quorum timer fires without work before a group
// goes quiet. After two, a whole election timeout has passed.
const idleTimeouts = 2

// maySleep reports whether the leader has had no work, and has none left.
func (n *Node) maySleep() bool {
	l := n.lead
	behind := func(f progress.Follower) bool { return f.Match < n.log.last() }
	return l.idle == idleTimeouts && n.commitIndex == n.log.last() && len(l.reads.Waiting) == 0 &&
		n.takesEntries() && !slices.ContainsFunc(l.followers, behind)
}

// sleep takes the place of a heartbeat, and stops the timers of the group
// (action Sleep in spec/raft/Raft.tla). A follower that misses the message asks
// for pre-votes, which wakes the leader, and it tries again.
func (n *Node) sleep(out *machine.Output) {
	out.Action = ActionSleep
	n.quiet, n.lead.idle = true, 0
	out.StopTimer(QuorumTimer)
	for i := range n.lead.followers {
		n.send(n.lead.followers[i].ID, SleepRequest{n.currentTerm, n.commitIndex}, out)
	}
}

// handleSleepRequest stops the timers of a follower that has the leader's log,
// and knows that all of it is committed (action HandleSleepRequest in
// spec/raft/Raft.tla).
func (n *Node) handleSleepRequest(from machine.NodeID, m SleepRequest, out *machine.Output) {
	if n.quiet || m.Term != n.currentTerm || n.leader != from || m.Index != n.log.last() || m.Index != n.commitIndex {
		return
	}
	out.Action = ActionHandleSleepRequest
	n.quiet = true
	out.StopTimer(ElectionTimer)
	out.StopTimer(LeaderTimer)
}

// maxCalled is the number of members up to which call includes the learners.
const maxCalled = 8

// call wakes the other members. If the leader is dead, they all notice it within
// one election timeout. In a large group, only the leader wakes the learners, or
// each member would connect to all others. In the spec, those calls are lost.
// The spec has no Config.Contacts.
func (n *Node) call(out *machine.Output) {
	for _, m := range n.members.all {
		if m.ID != n.id && (m.Kind != replog.Learner || len(n.members.all) <= maxCalled) {
			n.send(m.ID, Call{}, out)
		}
	}
	if !n.Repairing() {
		return
	}
	for _, id := range n.config.Contacts {
		if id != n.id && !isMember(n.members.all, id) {
			n.send(id, Call{}, out)
		}
	}
}

// handleCall takes a Call or a request for a pre-vote at a quiet node. The step
// does nothing but wake it (action HandleCall in spec/raft/Raft.tla).
func (n *Node) handleCall(out *machine.Output) {
	if n.quiet {
		out.Action = ActionHandleCall
	}
}

// wake follows every step of a quiet node: its timers run again.
func (n *Node) wake(out *machine.Output) {
	n.quiet = false
	switch {
	case n.role == Leader:
		out.SetTimer(HeartbeatTimer)
		out.SetTimer(QuorumTimer)
	case n.leader != None:
		out.SetTimer(LeaderTimer)
		out.SetTimer(ElectionTimer)
	case !n.standing.Removed:
		out.SetTimer(ElectionTimer)
	}
}

package logrules

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

// timers says which timers are pending.
type timers struct {
	election, leader, heartbeat, quorum bool // of Raft and Multi-Paxos
	retry                               bool // of package vr
}

func (t *timers) update(in machine.Input, out *machine.Output) {
	if fire, ok := in.(machine.Fire); ok {
		t.set(fire.Timer, false)
	}
	for _, change := range out.Timers {
		t.set(change.Timer, !change.Stop)
	}
}

func (t *timers) set(timer machine.Timer, pending bool) {
	switch timer {
	case raft.ElectionTimer, multipaxos.ElectionTimer:
		t.election = pending
	case raft.LeaderTimer, multipaxos.LeaderTimer:
		t.leader = pending
	case raft.HeartbeatTimer, multipaxos.HeartbeatTimer:
		t.heartbeat = pending
	case raft.QuorumTimer, multipaxos.QuorumTimer:
		t.quorum = pending
	case vr.RetryTimer:
		t.retry = pending
	}
}

const roleTimers = "each role has its timers"

// checkTimers checks that each timer is pending exactly when its documentation
// says so, and that a heartbeat restarts those of a follower.
func (n *Node) checkTimers(out *machine.Output) {
	want := timers{election: true, leader: n.last.leader != 0}
	if n.last.leads {
		want = timers{heartbeat: true, quorum: true}
	}
	if n.timers != want {
		n.failf(roleTimers, "has the timers %+v after %s, expected %+v", n.timers, out.Action, want)
	}
	if !sends[raft.HeartbeatResponse](out) && !sends[multipaxos.HeartbeatResponse](out) {
		return
	}
	var restarted timers
	restarted.update(nil, out)
	if restarted != want {
		n.failf(roleTimers, "restarts the timers %+v after a heartbeat, expected %+v", restarted, want)
	}
}

func sends[M machine.Message](out *machine.Output) bool {
	return slices.ContainsFunc(out.Sends, func(s machine.Send) bool {
		_, ok := s.Message.(M)
		return ok
	})
}

// checkQuorumTimeout checks that a leader steps down if and only if it has lost its
// quorum, and that it resends lost snapshot parts.
func (n *Node) checkQuorumTimeout(m replog.Node, before position, out *machine.Output) {
	for _, s := range out.Sends {
		switch s.Message.(type) {
		case machine.PartMessage, raft.BareSnapshot:
			n.served[s.To] = n.period
		}
	}
	if out.Action != raft.ActionQuorumTimeout {
		return
	}
	since := func(responses map[machine.NodeID]uint64, period uint64) bool {
		return before.isQuorum(func(id machine.NodeID) bool { return id == n.id || responses[id] >= period })
	}
	if !n.last.leads && since(n.follows, n.period) {
		n.failf(causedElections, "steps down in term %d, although a quorum has responded since its last check", n.last.term)
	}
	if n.last.leads && !since(n.heard, n.period-1) {
		n.failf(backedByQuorum, "stays the leader of term %d after two timeouts without a quorum", n.last.term)
	}
	for _, f := range m.State().Followers {
		if f.State != "snapshot" || n.served[f.ID] == 0 {
			n.served[f.ID] = n.period
		} else if n.period-n.served[f.ID] >= 3 {
			n.failf(owedWork, "has sent no snapshot part to node %d for three timeouts", f.ID)
		}
	}
	n.period++
}

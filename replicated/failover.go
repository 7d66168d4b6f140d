package replicated

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// This file starts elections before the election timeout, by firing the log's
// timers early. That is safe: in the models of Raft and Multi-Paxos a timer may
// fire at any time, and leases depend on the clock, not on timers. A wrong
// suspicion costs a pre-vote, which the nodes that still hear the leader ignore.

// turnsPerTimeout is the number of candidates' turns in an election timeout. A
// turn must be long enough for a pre-vote and a sync.
const turnsPerTimeout = 10

// PeerStopped starts an election if the peer is the leader.
func (n application) PeerStopped(id machine.NodeID) {
	v := n.view.Load()
	forget, _ := electionTimers(n.log.Codec())
	if v.leader != id || forget == nil {
		return
	}
	n.rt.Reach(markFailOver)
	n.config.Logger.Warn("the leader refuses connections, so the election timeout is skipped", "group", n.number, "leader", id)
	n.fireIn(id, v.term, forget)
	// The voters take turns, which avoids split votes. The first one waits for
	// the others to notice the failure too.
	candidates := v.votersExcept(id)
	if rank := slices.Index(candidates, n.config.ID); rank >= 0 {
		turn := n.config.ElectionTimeout / turnsPerTimeout
		n.campaign(v.term, turn/2+time.Duration(rank)*turn, time.Duration(len(candidates))*turn)
	}
}

// electFirst starts an election if this node is the only voter, or if a created
// group has not had a term. The order of its candidates depends on the group ID,
// which spreads the leaders. The first one retries often, because the others may
// create the group a moment later.
func (n *Node) electFirst(created bool) {
	v := n.view.Load()
	voters, turn := v.votersExcept(0), n.config.ElectionTimeout/turnsPerTimeout
	switch i := slices.Index(voters, n.config.ID); {
	case i < 0 || len(v.Outgoing) > 0:
	case len(voters) == 1:
		n.campaign(v.term, 0, turn)
	case created && v.term == 0:
		if rank := time.Duration((uint64(i) + n.number) % uint64(len(voters))); rank == 0 {
			n.campaign(0, 0, turn/2)
		} else {
			n.campaign(0, rank*turn, time.Duration(len(voters))*turn)
		}
	}
}

func (v *view) votersExcept(id machine.NodeID) (voters []machine.NodeID) {
	for _, m := range v.Members {
		if m.Kind == Voter && m.ID != id {
			voters = append(voters, m.ID)
		}
	}
	return voters
}

// campaign fires the election timer after first, and then once per period,
// because a lease or a voter that still follows the leader can defeat an
// attempt. It does nothing while there is a leader, and stops with a new term or
// after an election timeout.
func (n *Node) campaign(term uint64, first, period time.Duration) {
	_, election := electionTimers(n.log.Codec())
	if election == nil || !n.join() {
		return
	}
	n.rt.Go(func() {
		defer n.background.Done(n.rt)
		for at, wait := first, first; at < n.config.ElectionTimeout; at, wait = at+period, period {
			select {
			case <-sched.Case(n.rt, n.rt.After(wait)):
			case <-sched.Wait(n.rt, n.group.Stopped()):
				return
			}
			if n.view.Load().term != term {
				return
			}
			n.fireIn(0, term, election)
		}
	})
}

// fireIn fires a timer if the machine still has the given leader and term.
func (n *Node) fireIn(leader machine.NodeID, term uint64, timer machine.Timer) {
	n.group.FireEarly(func(m machine.Machine) machine.Timer {
		if l, t := m.(replog.Node).Reign(); l != leader || t != term {
			return nil
		}
		return timer
	})
}

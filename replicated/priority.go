package replicated

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Config.Priority is enforced by the preferred node, which requests an ordinary
// leadership transfer. So the leader may run any release, elections are not
// affected, and a cluster without priorities does no work for them.

// maxSteadyTimeouts bounds how long a node must be fit before it requests
// leadership. The time starts at steadyTimeouts, and doubles with each request,
// so a node that cannot keep leadership rarely disturbs the cluster.
const maxSteadyTimeouts = 64 * steadyTimeouts

// seekLeadership is the goroutine of a node with a priority.
func (n *Node) seekLeadership() {
	for needed := steadyTimeouts; n.open.Err() == nil && n.Err() == nil; {
		v, since := n.view.Load(), n.rt.Now()
		if n.outranks(v, needed) {
			n.requestLeadership(v)
			needed = min(2*needed, maxSteadyTimeouts)
			continue
		}
		n.awaitNewLeader(v)
		if v.leader == n.config.ID && n.rt.Since(since)/n.config.ElectionTimeout >= maxSteadyTimeouts {
			needed = steadyTimeouts
		}
	}
}

// sameLeader reports whether two views have the same leader, term and members.
func (v *view) sameLeader(other *view) bool {
	return v.leader == other.leader && v.term == other.term && v.Equal(other.Membership)
}

// awaitNewLeader waits until the leader, the term or the members change.
func (n *Node) awaitNewLeader(old *view) {
	for v := n.view.Load(); v.sameLeader(old); v = n.view.Load() {
		select {
		case <-sched.Case(n.rt, v.changed):
		case <-sched.Wait(n.rt, n.group.Stopped()):
			return
		}
	}
}

// outranks waits until this node has been fit to replace the leader of v in that
// many election timeouts in a row. It returns false if that cannot happen in v.
func (n *Node) outranks(v *view, timeouts int) bool {
	self, member := replog.Find(v.Members, n.config.ID)
	if !member || self.Kind != Voter || v.Changing || v.leader == 0 || v.leader == self.ID {
		return false
	}
	var earlier Status
	for fit := 0; n.sleep() && n.view.Load().sameLeader(v); {
		leader, err := n.statusOf(v.leader)
		if err == nil && leader.Priority >= n.config.Priority {
			return false
		}
		own, ownErr := n.takesPart()
		if err == nil && ownErr == nil && own.canReplace(leader, earlier.Committed) {
			fit++
		} else {
			fit = 0
		}
		if fit >= timeouts {
			if n.commitsPromptly() {
				return true
			}
			fit = 0
		}
		earlier = leader
	}
	return false
}

// commitsPromptly reports whether an entry passes the log within an election timeout.
// If not, a large command may be in transit, which a new leader would send again.
func (n *Node) commitsPromptly() bool {
	ctx, cancel := n.rt.WithTimeout(n.open, n.config.ElectionTimeout)
	defer cancel()
	o, err := n.propose(ctx, proposal.Probe, time.Time{})
	return err == nil && o.Kind == rsm.Expired
}

// canReplace reports whether a follower would serve as well as the leader: it is
// healthy, has stored and applied the log up to index, and reaches the same voters.
func (s Status) canReplace(leader Status, index uint64) bool {
	for _, m := range leader.Members {
		if m.Kind != Learner.String() && leader.reaches(m) && !s.reaches(m) {
			return false
		}
	}
	stored := slices.ContainsFunc(leader.Followers, func(f FollowerStatus) bool { return f.ID == s.ID && f.Match >= index && !f.Lost })
	return stored && s.Applied >= index && !s.disputed() && s.Log.Problem == "" && len(s.Warnings) == 0
}

func (s Status) reaches(m MemberStatus) bool {
	return m.ID == s.ID || slices.ContainsFunc(s.Peers, func(p PeerStatus) bool { return p.ID == m.ID && p.Connected })
}

// requestLeadership makes one attempt. A retry could reach a leader with a higher
// priority.
func (n *Node) requestLeadership(v *view) {
	if !n.view.Load().sameLeader(v) {
		return
	}
	n.rt.Reach(markPreferred)
	n.config.Logger.Info("requesting leadership, because this node has a higher priority", "group", n.number, "leader", v.leader)
	ctx, cancel := n.rt.WithTimeout(n.open, patience*n.config.ElectionTimeout)
	defer cancel()
	_, _ = n.attempt(ctx, edit{verb: transferLead, version: v.version, members: []Member{{ID: n.config.ID}}}) // the next view shows the outcome
}

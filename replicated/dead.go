package replicated

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// steadyTimeouts is for how many election timeouts a spare must have been
// connected, unless Config.ReplaceDead is shorter.
const steadyTimeouts = 10

// sighting is what the leader knows about a member.
type sighting struct {
	Member
	// connected has had its value for at least age.
	connected bool
	age       time.Duration
	// ready means that a learner has just reported that it is healthy and has
	// applied what was committed an election timeout ago.
	ready bool
}

// replacePolicy decides on the replacement of dead voters.
type replacePolicy struct {
	// A voter is dead after a disconnection of dead. A spare must have been
	// connected for steady.
	dead, steady time.Duration
}

// choose returns the voter that has been dead longest, and the spare that
// replaces it. Either is 0 if there is none.
func (p replacePolicy) choose(members []sighting) (dead, spare machine.NodeID) {
	var oldest, steadiest sighting
	margin := 0
	for _, m := range members {
		switch {
		case m.Kind == Learner:
			if m.connected && m.ready && m.age >= p.steady && m.age > steadiest.age {
				steadiest = m
			}
		case m.connected:
			margin++
		default:
			if margin--; m.Kind == Voter && m.age >= p.dead && m.age > oldest.age {
				oldest = m
			}
		}
	}
	if oldest.ID == 0 || margin <= 0 { // without a majority, the leader itself may be partitioned
		return oldest.ID, 0
	}
	return oldest.ID, steadiest.ID
}

// swapped returns the members after spare has replaced dead. The dead voter
// becomes a learner, so it is a spare if it returns.
func swapped(members []Member, dead, spare machine.NodeID) []Member {
	after := slices.Clone(members)
	for i, m := range after {
		switch m.ID {
		case dead:
			after[i].Kind = Learner
		case spare:
			after[i].Kind = Voter
		}
	}
	return after
}

// replaceDead enforces Config.ReplaceDead in each term that this node leads.
func (n *Node) replaceDead() {
	for t, err := n.nextTerm(n.open, nil); err == nil; t, err = n.nextTerm(n.open, t) {
		n.replaceDeadIn(t)
	}
}

func (n *Node) replaceDeadIn(t *Term) {
	timeout, log := n.config.ElectionTimeout, n.config.Logger.With("group", n.number)
	policy := replacePolicy{n.config.ReplaceDead, min(n.config.ReplaceDead, steadyTimeouts*timeout)}
	elected, reported := n.rt.Now(), machine.NodeID(0)
	for {
		state, running := n.logNow()
		select {
		case <-sched.Case(n.rt, t.leading.Done()):
			return
		case <-sched.Case(n.rt, n.open.Done()):
			return
		case <-sched.Wait(n.rt, n.rt.After(timeout)):
		}
		if !running {
			return
		}
		v := n.view.Load()
		if dead, _ := policy.choose(n.sight(v, elected, nil)); dead == 0 || v.Changing {
			reported = 0
			continue
		}
		switch dead, spare := policy.choose(n.sight(v, elected, n.readyLearners(v, state))); {
		case spare != 0 && t.leading.Err() == nil:
			log.Warn("replacing a dead voter with a learner", "dead", dead, "learner", spare, "after", policy.dead)
			n.rt.Reach(markReplacing)
			o := n.lead(n.open, edit{verb: setMembers, version: v.version, members: swapped(v.Members, dead, spare), yields: true})
			if o.Kind != rsm.Applied {
				log.Info("the replacement of a dead voter has not completed yet", "dead", dead, "reason", o.Result)
			}
		case dead != 0 && dead != reported:
			log.Warn("a voter is dead and cannot be replaced: add a learner, or wait until one has caught up", "dead", dead)
			reported = dead
		}
	}
}

// sight returns what this node knows about the members. A disconnection counts
// only from the election: before that, this node may have been partitioned.
func (n *Node) sight(v *view, elected time.Time, ready []machine.NodeID) []sighting {
	peers, members := n.host.Peers(), make([]sighting, len(v.Members))
	for i, m := range v.Members {
		p, known := peers[m.ID]
		s := sighting{Member: m, connected: p.Connected || m.ID == n.config.ID, ready: slices.Contains(ready, m.ID)}
		if known {
			s.age = n.rt.Since(p.Since)
		}
		if !s.connected {
			s.age = min(s.age, n.rt.Since(elected))
		}
		members[i] = s
	}
	return members
}

// readyLearners returns the learners that are healthy and have applied what was
// committed in earlier. It requests their status, because the leader's record of
// their progress shows neither Apply nor, in a quiet group, that they still run.
func (n *Node) readyLearners(v *view, earlier replog.State) (ready []machine.NodeID) {
	for _, m := range v.Members {
		lost := slices.ContainsFunc(earlier.Followers, func(f replog.Follower) bool { return f.ID == m.ID && f.Lost })
		if m.Kind != Learner || lost || len(n.unreachable(m)) > 0 {
			continue
		}
		ctx, cancel := n.rt.WithTimeout(n.open, n.config.ElectionTimeout)
		address := n.host.AddressOf(m.ID) // Config.Peers overrides m.Address
		s, err := FetchStatus(ctx, address, ClientConfig{Cluster: n.config.Cluster, TLS: n.config.TLS, Group: n.number, Network: n.config.Network})
		cancel()
		if err == nil && s.ID == m.ID && !s.Paused && !s.Slow && !s.Repairing && s.Diverged == 0 && s.Applied >= earlier.Committed {
			ready = append(ready, m.ID)
		}
	}
	return ready
}

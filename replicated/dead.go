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
	// connected has had its value for at least age. A voter that has made no
	// progress for too long counts as disconnected.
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
	var stalls stalls
	for {
		state, running := n.logNow()
		stalls = stalls.next(n.rt.Now(), n.behind(state))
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
		if dead, _ := policy.choose(n.sight(v, elected, stalls, nil)); dead == 0 || v.Changing {
			reported = 0
			continue
		}
		switch dead, spare := policy.choose(n.sight(v, elected, stalls, n.readyLearners(v, state))); {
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

// stall is for how long a follower has been seen at one index, behind the leader.
type stall struct {
	index  uint64
	since  time.Time
	length time.Duration
}

type stalls map[machine.NodeID]stall

// next returns the stalls after another result of [Node.behind].
func (old stalls) next(now time.Time, behind []replog.Follower) stalls {
	next := stalls{}
	for _, f := range behind {
		s, known := old[f.ID]
		if !known || s.index != f.Match {
			s = stall{index: f.Match, since: now}
		}
		s.length = now.Sub(s.since)
		next[f.ID] = s
	}
	return next
}

// behind returns the followers that have not stored or applied all committed
// entries. Match is lowered to the applied index, if the follower reports one.
func (n *Node) behind(log replog.State) (behind []replog.Follower) {
	n.withComparer(func(c *comparing) {
		for _, f := range log.Followers {
			if p := c.peer(f.ID); p != nil && p.last != 0 && max(p.last, p.passed, p.next) < c.hashes.last {
				f.Match = min(f.Match, p.last)
			}
			if f.Match < log.Committed {
				behind = append(behind, f)
			}
		}
	})
	return behind
}

// sight returns what this node knows about the members. A disconnection counts
// only from the election: before that, this node may have been partitioned.
func (n *Node) sight(v *view, elected time.Time, stalls stalls, ready []machine.NodeID) []sighting {
	peers, members := n.host.Peers(), make([]sighting, len(v.Members))
	for i, m := range v.Members {
		p, known := peers[m.ID]
		s := sighting{Member: m, connected: p.Connected || m.ID == n.config.ID, ready: slices.Contains(ready, m.ID)}
		if known {
			s.age = n.rt.Since(p.Since)
		}
		if stalled := min(s.age, stalls[m.ID].length); s.connected && stalled >= max(n.config.ReplaceDead, patience*n.config.ElectionTimeout) {
			s.connected, s.age = false, stalled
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
		if s, err := n.statusOf(m.ID); err == nil && !s.Paused && !s.Slow && !s.Repairing && s.Diverged == 0 && s.Applied >= earlier.Committed {
			ready = append(ready, m.ID)
		}
	}
	return ready
}

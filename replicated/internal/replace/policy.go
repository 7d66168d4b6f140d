package replace

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// observation is what the leader knows about a member.
type observation struct {
	replog.Member
	// connected has had its value for at least age. A voter that has made no
	// progress for too long counts as disconnected.
	connected bool
	age       time.Duration
	// ready means that a learner has just reported that it is healthy and has
	// applied what was committed an election timeout ago.
	ready bool
}

// policy decides on the replacement of dead voters.
type policy struct {
	// A voter is dead after a disconnection of dead. A spare must have been
	// connected for steady.
	dead, steady time.Duration
}

func (p policy) isDead(m observation) bool {
	return m.Kind == replog.Voter && !m.connected && m.age >= p.dead
}

func (p policy) isSpare(m observation) bool {
	return m.Kind == replog.Learner && m.connected && m.ready && m.age >= p.steady
}

// choose returns the voter that has been dead longest, and the spare that
// replaces it. Either is 0 if there is none.
func (p policy) choose(members []observation) (dead, spare machine.NodeID) {
	dead = oldest(members, p.isDead)
	if dead == 0 {
		return 0, 0
	}
	if !majorityConnected(members) {
		return dead, 0 // the leader itself may be partitioned
	}
	return dead, oldest(members, p.isSpare)
}

// oldest returns the matching member with the greatest age, or 0.
func oldest(members []observation, matches func(observation) bool) machine.NodeID {
	var found observation
	for _, m := range members {
		if matches(m) && m.age > found.age {
			found = m
		}
	}
	return found.ID
}

func majorityConnected(members []observation) bool {
	voting := 0
	connected := 0
	for _, m := range members {
		if m.Kind == replog.Learner {
			continue
		}
		voting++
		if m.connected {
			connected++
		}
	}
	return 2*connected > voting
}

// swapped returns the members after spare has replaced dead. The dead voter
// becomes a learner, so it is a spare if it returns.
func swapped(members []replog.Member, dead, spare machine.NodeID) []replog.Member {
	after := slices.Clone(members)
	for i, m := range after {
		switch m.ID {
		case dead:
			after[i].Kind = replog.Learner
		case spare:
			after[i].Kind = replog.Voter
		}
	}
	return after
}

// stall is for how long a follower has been seen at one index, behind the leader.
type stall struct {
	index  uint64
	since  time.Time
	length time.Duration
}

type stalls map[machine.NodeID]stall

// next returns the stalls of the followers that have not stored or applied all
// committed entries. lagging is the result of Config.Lagging.
func (old stalls) next(now time.Time, log replog.State, lagging map[machine.NodeID]uint64) stalls {
	next := stalls{}
	for _, f := range log.Followers {
		index := f.Match
		if applied, lags := lagging[f.ID]; lags {
			index = min(index, applied)
		}
		if index >= log.Committed {
			continue
		}
		s, known := old[f.ID]
		if !known || s.index != index {
			s = stall{index: index, since: now}
		}
		s.length = now.Sub(s.since)
		next[f.ID] = s
	}
	return next
}

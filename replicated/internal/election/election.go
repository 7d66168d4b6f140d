// Package election starts elections before the election timeout: in a new group, and
// when the leader's process has stopped.
//
// It does so by firing the log's timers early. That is safe: in the models of Raft
// and Multi-Paxos a timer may fire at any time, and leases depend on the clock, not on
// timers. A wrong suspicion costs a pre-vote, which the nodes that still receive the
// leader's messages ignore.
package election

import (
	"log/slog"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

var markFailOver = sched.NewMark("replicated: a follower finds its leader's port closed")

// turnsPerTimeout is the number of candidates' turns in an election timeout. A
// turn must be long enough for a pre-vote and a sync.
const turnsPerTimeout = 10

// Config connects a Starter to its node.
type Config struct {
	Life            *lifecycle.Life
	Views           *view.Tracker
	Logger          *slog.Logger
	Group           uint64
	ElectionTimeout time.Duration
	// After LeaderTimer a follower forgets its leader, and after ElectionTimer it
	// begins a pre-vote. If they are nil, the Starter does nothing.
	LeaderTimer, ElectionTimer machine.Timer
	// FireEarly is that of the host.Group.
	FireEarly func(func(machine.Machine) machine.Timer)
}

// Starter is safe for concurrent use. Its methods do not block.
type Starter struct {
	rt     *sched.Scheduler
	config Config
}

// New returns a Starter.
func New(rt *sched.Scheduler, c Config) *Starter { return &Starter{rt: rt, config: c} }

// NodeStarted starts an election if this node is the only voter, or if a created
// group has not had a term.
func (s *Starter) NodeStarted(created bool) {
	v := s.config.Views.Current()
	if turns, ok := firstTurns(v, s.config.Group, created, s.turn()); ok {
		s.campaign(v.Term, turns)
	}
}

// PeerStopped starts an election if the peer is the leader.
func (s *Starter) PeerStopped(id machine.NodeID) {
	v := s.config.Views.Current()
	if v.Leader != id || s.config.LeaderTimer == nil {
		return
	}
	s.rt.Reach(markFailOver)
	// The leader may have shut down in order. The transport warns if it stays away.
	s.config.Logger.Info("the leader refuses connections, so the election timeout is skipped",
		"group", s.config.Group, "leader", id)
	// Learners and witnesses forget the leader too, although they do not campaign.
	s.fire(s.config.LeaderTimer, id, v.Term)
	if turns, ok := failoverTurns(v, s.turn()); ok {
		s.campaign(v.Term, turns)
	}
}

func (s *Starter) turn() time.Duration { return s.config.ElectionTimeout / turnsPerTimeout }

// turns is when a node campaigns: after first, and then once per period. The voters
// take turns, which avoids split votes.
type turns struct{ first, period time.Duration }

// firstTurns returns the turns of a node that has just started, if it has any.
func firstTurns(v *view.View, group uint64, created bool, turn time.Duration) (turns, bool) {
	voters := votersExcept(v, 0)
	place := slices.Index(voters, v.Self)
	if place < 0 || len(v.Outgoing) > 0 {
		return turns{}, false
	}
	if len(voters) == 1 {
		return turns{period: turn}, true
	}
	if !created || v.Term != 0 {
		return turns{}, false
	}
	// The order depends on the group ID, which spreads the leaders over the nodes.
	rank := (uint64(place) + group) % uint64(len(voters))
	if rank == 0 {
		// It retries often, because the others may create the group a moment later.
		return turns{period: turn / 2}, true
	}
	return turns{first: time.Duration(rank) * turn, period: time.Duration(len(voters)) * turn}, true
}

// failoverTurns returns the turns of a node whose leader has stopped, if it has any.
func failoverTurns(v *view.View, turn time.Duration) (turns, bool) {
	candidates := votersExcept(v, v.Leader)
	rank := slices.Index(candidates, v.Self)
	if rank < 0 {
		return turns{}, false
	}
	// Even the first candidate waits, so that the others notice the failure too.
	first := turn/2 + time.Duration(rank)*turn
	return turns{first: first, period: time.Duration(len(candidates)) * turn}, true
}

func votersExcept(v *view.View, id machine.NodeID) []machine.NodeID {
	var voters []machine.NodeID
	for _, m := range v.Members {
		if m.Kind == replog.Voter && m.ID != id {
			voters = append(voters, m.ID)
		}
	}
	return voters
}

// campaign fires the election timer in each of the turns, because a lease or a voter
// that still follows the leader can defeat an attempt. It does nothing while there is
// a leader, and stops with a new term or after an election timeout.
func (s *Starter) campaign(term uint64, t turns) {
	life := s.config.Life
	if s.config.ElectionTimer == nil {
		return
	}
	if !life.BeginTask() {
		return
	}
	s.rt.Go(func() {
		defer life.EndTask()
		wait := t.first
		for elapsed := t.first; elapsed < s.config.ElectionTimeout; elapsed += t.period {
			if !life.Sleep(wait) {
				return
			}
			if s.config.Views.Current().Term != term {
				return
			}
			s.fire(s.config.ElectionTimer, 0, term)
			wait = t.period
		}
	})
}

// fire fires a timer if the machine still has the given leader and term. The view
// cannot decide this, because it lags behind the machine.
func (s *Starter) fire(timer machine.Timer, leader machine.NodeID, term uint64) {
	s.config.FireEarly(func(m machine.Machine) machine.Timer {
		currentLeader, currentTerm := m.(replog.Node).Reign()
		if currentLeader != leader || currentTerm != term {
			return nil
		}
		return timer
	})
}

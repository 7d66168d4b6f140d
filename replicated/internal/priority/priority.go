// Package priority moves leadership to a node with a higher Config.Priority.
//
// The preferred node requests an ordinary leadership transfer. So elections are not
// affected, and a cluster without priorities does no work for them.
package priority

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

var markPreferred = sched.NewMark("replicated: a node with a higher priority requests leadership")

// A node must be fit to lead for a probation, in election timeouts, before it
// requests leadership. The probation doubles with each request, so a node that cannot
// keep leadership rarely disturbs the cluster.
const (
	minProbation = 10
	maxProbation = 64 * minProbation
)

// Status is the part of a node's status that decides whether it is fit to lead.
type Status struct {
	ID                 machine.NodeID
	Priority           uint
	Applied, Committed uint64
	// Healthy means that the node reports no problem with its disk, its state or its
	// configuration.
	Healthy bool
	// Voters includes the witnesses. Connected are the peers that the node reaches.
	Voters, Connected []machine.NodeID
	Followers         []replog.Follower
}

// Config connects a Seeker to its node.
type Config struct {
	Life     *lifecycle.Life
	Views    *view.Tracker
	Logger   *slog.Logger
	Group    uint64
	Priority uint

	ElectionTimeout time.Duration
	// ResponseTimeout is how long the leader may take to respond.
	ResponseTimeout time.Duration

	// OwnStatus fails unless the node takes part in consensus.
	OwnStatus func() (Status, error)
	StatusOf  func(machine.NodeID) (Status, error)
	// Propose and Edit make one attempt each.
	Propose func(context.Context, string, proposal.Priority) (rsm.Outcome, error)
	Edit    func(context.Context, message.Edit) (rsm.Outcome, error)
}

// Seeker requests leadership for one node.
type Seeker struct {
	rt     *sched.Scheduler
	config Config
}

// New returns a Seeker that does not run yet.
func New(rt *sched.Scheduler, c Config) *Seeker { return &Seeker{rt: rt, config: c} }

// Run returns when the node is closed or has stopped.
func (s *Seeker) Run() {
	life := s.config.Life
	probation := minProbation
	for life.Open().Err() == nil && life.Err() == nil {
		v := s.config.Views.Current()
		since := s.rt.Now()
		if s.passProbation(v, probation) {
			s.requestLeadership(v)
			probation = min(2*probation, maxProbation)
			continue
		}
		s.awaitOtherLeader(v)
		// A node that has led for that long has shown that it can.
		if v.Leads() && s.rt.Since(since)/s.config.ElectionTimeout >= maxProbation {
			probation = minProbation
		}
	}
}

// awaitOtherLeader waits until the leader, the term or the members change.
func (s *Seeker) awaitOtherLeader(old *view.View) {
	views := s.config.Views
	for v := views.Current(); v.SameLeader(old); v = views.Current() {
		if !views.AwaitChange(context.Background(), v) {
			return
		}
	}
}

// passProbation waits until this node has been fit to replace the leader of v in that
// many election timeouts in a row. It returns false if that cannot happen in v.
func (s *Seeker) passProbation(v *view.View, timeouts int) bool {
	self, member := replog.Find(v.Members, v.Self)
	if !member || self.Kind != replog.Voter {
		return false
	}
	if v.Changing || !v.Follows() {
		return false
	}
	fit := 0
	// Under load a follower is always a little behind. So it is compared with what
	// the leader had committed at the previous check.
	var committedBefore uint64
	for s.config.Life.Sleep(s.config.ElectionTimeout) {
		if !s.config.Views.Current().SameLeader(v) {
			return false
		}
		leader, leaderErr := s.config.StatusOf(v.Leader)
		if leaderErr == nil && leader.Priority >= s.config.Priority {
			return false
		}
		own, ownErr := s.config.OwnStatus()
		if leaderErr == nil && ownErr == nil && own.canReplace(leader, committedBefore) {
			fit++
		} else {
			fit = 0
		}
		committedBefore = leader.Committed
		if fit < timeouts {
			continue
		}
		if s.commitsPromptly() {
			return true
		}
		fit = 0
	}
	return false
}

// canReplace reports whether a follower would serve as well as the leader: it is
// healthy, has stored and applied the log up to index, and reaches the same voters.
func (s Status) canReplace(leader Status, index uint64) bool {
	for _, id := range leader.Voters {
		if leader.reaches(id) && !s.reaches(id) {
			return false
		}
	}
	stored := slices.ContainsFunc(leader.Followers, func(f replog.Follower) bool {
		return f.ID == s.ID && f.Match >= index && !f.Lost
	})
	return s.Healthy && stored && s.Applied >= index
}

func (s Status) reaches(id machine.NodeID) bool {
	return id == s.ID || slices.Contains(s.Connected, id)
}

// commitsPromptly reports whether an entry passes the log within an election timeout.
// If not, a large command may be in transit, which a new leader would send again.
func (s *Seeker) commitsPromptly() bool {
	ctx, cancel := s.rt.WithTimeout(s.config.Life.Open(), s.config.ElectionTimeout)
	defer cancel()
	o, err := s.config.Propose(ctx, proposal.Probe, proposal.Priority{})
	return err == nil && o.Kind == rsm.Expired // the probe's session never exists
}

// requestLeadership makes one attempt. A retry could reach a leader with a higher
// priority.
func (s *Seeker) requestLeadership(v *view.View) {
	if !s.config.Views.Current().SameLeader(v) {
		return
	}
	s.rt.Reach(markPreferred)
	s.config.Logger.Info("requesting leadership, because this node has a higher priority",
		"group", s.config.Group, "leader", v.Leader)
	ctx, cancel := s.rt.WithTimeout(s.config.Life.Open(), s.config.ResponseTimeout)
	defer cancel()
	e := message.Edit{
		Verb:    message.TransferLeadership,
		Version: v.Version,
		Members: []replog.Member{{ID: v.Self}},
	}
	_, _ = s.config.Edit(ctx, e) // the next view shows the outcome
}

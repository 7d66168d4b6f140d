// Package replace lets a leader replace a dead voter with a learner that has caught
// up. It enforces Config.ReplaceDead of package replicated.
package replace

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/peers"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

var markReplacing = sched.NewMark("replicated: a dead voter is replaced")

// steadyTimeouts is for how many election timeouts a spare must have been
// connected, unless Config.DeadAfter is shorter.
const steadyTimeouts = 10

// Config connects a replacer to its node.
type Config struct {
	Life   *lifecycle.Life
	Views  *view.Tracker
	Peers  peers.Host
	Logger *slog.Logger

	ElectionTimeout time.Duration
	// A voter is dead once it has been disconnected for DeadAfter, or has been
	// connected without progress for StalledAfter.
	DeadAfter, StalledAfter time.Duration

	// LogState returns the state of the node's log, or false if the node has stopped.
	LogState func() (replog.State, bool)
	// Lagging returns the applied indexes of the members that have reported one
	// behind this node's.
	Lagging func() map[machine.NodeID]uint64
	// Ready requests the status of a member, and reports whether it is healthy and
	// has applied the log up to index.
	Ready func(id machine.NodeID, index uint64) bool
	// Waiting reports whether a change waits for learners, which the view does not show.
	Waiting func() bool
	// Execute makes one attempt at an edit, unless another change is in progress.
	Execute func(context.Context, message.Edit) rsm.Outcome
}

// replacer is the state of one term.
type replacer struct {
	rt      *sched.Scheduler
	config  Config
	policy  policy
	leading context.Context
	elected time.Time

	stalls stalls
	// reported is the dead voter for which the lack of a spare was logged, or 0.
	reported machine.NodeID
}

// Run checks the voters once in each election timeout. It returns when leading, the
// context of a term that has just begun, ends, or when the node is closed.
func Run(leading context.Context, rt *sched.Scheduler, c Config) {
	r := &replacer{
		rt:      rt,
		config:  c,
		policy:  policy{dead: c.DeadAfter, steady: min(c.DeadAfter, steadyTimeouts*c.ElectionTimeout)},
		leading: leading,
		elected: rt.Now(),
	}
	for {
		// The state is taken before the wait, which gives the learners an election
		// timeout to apply what it shows as committed.
		earlier, running := c.LogState()
		r.stalls = r.stalls.next(rt.Now(), earlier, c.Lagging())
		select {
		case <-sched.Case(rt, leading.Done()):
			return
		case <-sched.Case(rt, c.Life.Open().Done()):
			return
		case <-sched.Wait(rt, rt.After(c.ElectionTimeout)):
		}
		if !running {
			return
		}
		r.check(earlier)
	}
}

// check replaces at most one voter.
func (r *replacer) check(earlier replog.State) {
	v := r.config.Views.Current()
	// Finding spares costs a request to each learner, so it waits for a dead voter.
	dead, _ := r.policy.choose(r.observe(v, nil))
	if dead == 0 || v.Changing || r.config.Waiting() {
		r.reported = 0
		return
	}
	// Those requests take time, in which the voter may return or the term may end.
	ready := r.readyLearners(v, earlier)
	dead, spare := r.policy.choose(r.observe(v, ready))
	switch {
	case spare != 0 && r.leading.Err() == nil:
		r.replace(v, dead, spare)
	case dead != 0 && dead != r.reported:
		r.config.Logger.Warn("a voter is dead and cannot be replaced: "+
			"add a learner, or wait until one has caught up", "dead", dead)
		r.reported = dead
	}
}

func (r *replacer) replace(v *view.View, dead, spare machine.NodeID) {
	log := r.config.Logger
	log.Warn("replacing a dead voter with a learner", "dead", dead, "learner", spare, "after", r.policy.dead)
	r.rt.Reach(markReplacing)
	// The version makes the edit fail if the members have changed since v.
	e := message.Edit{Verb: message.SetMembers, Version: v.Version, Members: swapped(v.Members, dead, spare)}
	o := r.config.Execute(r.config.Life.Open(), e)
	if o.Kind != rsm.Applied {
		log.Info("the replacement of a dead voter has not completed yet", "dead", dead, "reason", o.Result)
	}
}

// observe returns what this node knows about the members.
func (r *replacer) observe(v *view.View, ready []machine.NodeID) []observation {
	connections := r.config.Peers.Peers()
	members := make([]observation, len(v.Members))
	for i, m := range v.Members {
		connection, known := connections[m.ID]
		o := observation{
			Member:    m,
			connected: connection.Connected || m.ID == v.Self,
			ready:     slices.Contains(ready, m.ID),
		}
		if known {
			o.age = r.rt.Since(connection.Since)
		}
		// A stall counts only on the current connection: before that, the member
		// could not make progress.
		stalled := min(o.age, r.stalls[m.ID].length)
		if o.connected && stalled >= r.config.StalledAfter {
			o.connected = false
			o.age = stalled
		}
		// A disconnection counts only from the election: before that, this node may
		// have been partitioned.
		if !o.connected {
			o.age = min(o.age, r.rt.Since(r.elected))
		}
		members[i] = o
	}
	return members
}

// readyLearners returns the learners that are healthy and have applied what was
// committed in earlier. It requests their status, because the leader's record of
// their progress shows neither Apply nor, in a quiet group, that they still run.
func (r *replacer) readyLearners(v *view.View, earlier replog.State) []machine.NodeID {
	var ready []machine.NodeID
	for _, m := range v.Members {
		if m.Kind != replog.Learner {
			continue
		}
		lostData := slices.ContainsFunc(earlier.Followers, func(f replog.Follower) bool {
			return f.ID == m.ID && f.Lost
		})
		if lostData || !peers.Reachable(r.config.Peers, m) {
			continue
		}
		if r.config.Ready(m.ID, earlier.Committed) {
			ready = append(ready, m.ID)
		}
	}
	return ready
}

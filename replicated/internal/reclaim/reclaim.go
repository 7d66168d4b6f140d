// Package reclaim bounds the results that sessions keep for clients that were closed
// or have crashed, and so never acknowledge their last commands.
package reclaim

import (
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// maxReclaimed is how many sessions are freed in one election timeout.
const maxReclaimed = 4096

// Config configures a Reclaimer.
type Config struct {
	Retention rsm.Retention
	Applier   *applier.Applier
	// LogState returns the state of the log, or false if the node has stopped.
	LogState func() (replog.State, bool)
	// Propose proposes an entry if this node leads, without waiting for the outcome.
	Propose func(entry string)
	// Background counts the goroutine that reclaims.
	Background *sched.WaitGroup
	// Sleep waits for an election timeout. It returns false if the node stops.
	Sleep func() bool
	// Reclaiming is reached when the results exceed the bound.
	Reclaiming sched.Mark
}

// Reclaimer frees the results of idle sessions.
type Reclaimer struct {
	rt     *sched.Scheduler
	config Config
	// running means that a goroutine frees results.
	running atomic.Bool
}

// New returns a Reclaimer.
func New(rt *sched.Scheduler, c Config) *Reclaimer { return &Reclaimer{rt: rt, config: c} }

// Running reports whether a goroutine frees results.
func (r *Reclaimer) Running() bool { return r.running.Load() }

// Check starts to free results if the sessions keep too much. The applier's lock is
// held.
func (r *Reclaimer) Check() {
	if !r.exceeded() {
		return
	}
	if !r.running.CompareAndSwap(false, true) {
		return
	}
	r.rt.Reach(r.config.Reclaiming)
	r.config.Background.Go(r.rt, r.run)
}

// exceeded needs the applier's lock.
func (r *Reclaimer) exceeded() bool {
	return r.config.Applier.Replica.ResultBytes() > r.config.Retention.Bytes
}

// run works until the results are within the bound. Only the leader proposes
// entries, but any node may become the leader.
func (r *Reclaimer) run() {
	a := r.config.Applier
	for r.config.Sleep() {
		var entries []rsm.Command
		var done bool
		err := a.Look(func() {
			done = !r.exceeded()
			if done {
				// Clear it before the next entry is applied, which may exceed the bound again.
				r.running.Store(false)
			}
			entries = a.Replica.Reclaim(r.config.Retention, session.Now(r.rt), maxReclaimed)
		})
		if err != nil {
			return // the node stops
		}
		r.propose(entries)
		if done {
			return
		}
	}
}

func (r *Reclaimer) propose(entries []rsm.Command) {
	log, running := r.config.LogState()
	if !running {
		return
	}
	// While entries wait to be applied, these may be among them.
	if log.Last-r.config.Applier.Reached() >= maxReclaimed {
		return
	}
	for _, e := range entries {
		r.config.Propose(string(e.AppendTo(nil)))
	}
}

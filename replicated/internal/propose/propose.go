// Package propose makes one attempt to commit a single entry, and waits for its
// outcome. It serves what does not travel in a shared batch: registrations, retries,
// large or traced commands, and a node's own entries.
package propose

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/tracing"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
)

const maxEntry = proposal.MaxCommand + proposal.Overhead

var notApplied = rsm.Outcome{Kind: rsm.NotApplied}

// Config connects a Proposer to its node.
type Config struct {
	Life   *lifecycle.Life
	Views  *view.Tracker
	Large  *proposal.LargeCommands
	Tracer tracing.Tracer
	// Send is route.Router.Send.
	Send func(*proposal.Batch)
}

// Proposer is safe for concurrent use.
type Proposer struct {
	rt     *sched.Scheduler
	config Config
}

// New returns a Proposer.
func New(rt *sched.Scheduler, c Config) *Proposer { return &Proposer{rt: rt, config: c} }

// Propose waits for a leader, proposes an entry there once, and returns the outcome.
// If the error is nil and the entry was neither applied nor registered, the caller
// may retry.
func (p *Proposer) Propose(ctx context.Context, entry string, priority proposal.Priority) (rsm.Outcome, error) {
	v, err := p.config.Views.AwaitLeader(ctx)
	if err != nil {
		return notApplied, err
	}
	return p.ProposeIn(ctx, v, entry, priority, nil)
}

// ProposeIn is Propose for a view that has a leader. term is as in proposal.Options.
func (p *Proposer) ProposeIn(
	ctx context.Context, v *view.View, entry string, priority proposal.Priority, term *uint64,
) (rsm.Outcome, error) {
	if len(entry) > maxEntry {
		err := fmt.Errorf("replicated: the log entry has %d bytes, expected at most %d", len(entry), maxEntry)
		return notApplied, err
	}
	if err := ctx.Err(); err != nil {
		return notApplied, err // the entry was certainly not proposed
	}
	entry = p.config.Large.Strip(entry)

	trace := p.config.Tracer.Attempt(ctx, entry, v.Self, v.Leader)
	options := proposal.Options{Term: term, Urgent: priority.Urgent, Trace: trace.Context}
	single := proposal.NewSingle(entry, priority.Deadline, options)
	p.config.Send(&single.Batch)
	o, err := single.Wait(ctx, p.rt)
	trace.Finish(o)

	switch {
	case err != nil:
		return o, err
	case o.Kind == rsm.NotApplied:
		// An immediate retry would probably be refused too.
		return o, p.config.Views.Pause(ctx, v)
	case o.Kind == rsm.Unknown:
		// A node that stops abandons its attempts, and the caller must not retry then.
		return o, p.config.Life.Err()
	}
	return o, nil
}

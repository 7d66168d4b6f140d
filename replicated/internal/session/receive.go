package session

import (
	"errors"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

var (
	markSplit     = sched.NewMark("replicated: a command of a shared batch continues alone")
	markDissolved = sched.NewMark("replicated: a shared entry is not applied, and its commands continue alone")
	markRetried   = sched.NewMark("replicated: the callers of a shared entry retry it together")
)

// leftPermit is the permit of a caller that has left.
type leftPermit struct {
	admission.Permit
	// executed means that the command may have been applied.
	executed bool
}

// receive takes the outcomes of the first attempts of runs.
func (b *Batcher) receive(runs []run, outcomes []rsm.Outcome) {
	count := 0
	for i := range runs {
		count += len(runs[i].calls)
	}
	applied := make([]*call, 0, count)
	var left []leftPermit

	b.mu.Lock()
	for i := range runs {
		r := &runs[i]
		if r.doubt != nil {
			// Some callers have left, but their permits are held until the outcome is known.
			r.doubt.settle(outcomes[i])
			left = r.appendLeft(left, outcomes[i])
		}
		if r.waiting > 0 {
			applied = b.settleRun(applied, r, outcomes[i])
		}
	}
	b.madeRoom()
	b.mu.Unlock()

	for _, p := range left {
		b.Gate.Leave(p.Permit, p.executed)
	}
	b.Gate.LeaveAll(len(applied), func(i int) (admission.Permit, bool) { return applied[i].permit, true })
	b.complete(applied...)
}

func (r *run) appendLeft(left []leftPermit, o rsm.Outcome) []leftPermit {
	for _, c := range r.calls {
		if c.stage != sent {
			left = append(left, leftPermit{Permit: c.permit, executed: o.Kind != rsm.NotApplied})
		}
	}
	return left
}

// settleRun appends the calls that have their results. The others continue in goroutines
// of their own. mu is held.
func (b *Batcher) settleRun(applied []*call, r *run, o rsm.Outcome) []*call {
	b.settle(&r.command, o)
	if results, ok := r.results(); ok {
		for _, c := range r.calls {
			if c.stage == sent {
				c.stage = detached
				c.result = results[c.position]
				c.err = r.tooLarge
				applied = append(applied, c)
			}
		}
		return applied
	}

	if len(r.batch.Entries) > 1 {
		b.rt.Reach(markSplit)
	}
	switch {
	case r.parts == nil:
		b.detach(r.calls[0], r.command)
	case r.known.Kind == rsm.Applied || r.lost:
		b.retryTogether(r, o)
	default:
		b.rt.Reach(markDissolved)
		b.dissolve(r)
	}
	return applied
}

// results returns the result of each call, if the run was applied and they have arrived.
func (r *run) results() (results [shared.MaxCommands]string, ok bool) {
	if r.known.Kind != rsm.Applied {
		return results, false
	}
	if r.parts == nil {
		results[0] = r.known.Result
		return results, true
	}
	// There are none if they were too large for one message.
	parts, _ := shared.Split(results[:0], r.known.Result)
	return results, len(parts) == len(r.calls)
}

// dissolve lets the waiting calls of a run that is certainly not applied continue alone.
// Each can then be shed or canceled by itself. mu is held.
func (b *Batcher) dissolve(r *run) {
	b.release(&r.command)
	for _, c := range r.calls {
		if c.stage != detached {
			b.detach(c, command{data: c.data, known: r.known})
		}
	}
}

// retryTogether lets the waiting calls of a shared entry get their results through its
// Doubt. The entry may have been applied, so a retry must have the same commands under
// the same number. o is the outcome of the first attempt. mu is held.
func (b *Batcher) retryTogether(r *run, o rsm.Outcome) {
	b.rt.Reach(markRetried)
	if r.doubt == nil {
		r.newDoubt(true).settle(o)
	}
	for _, c := range r.calls {
		if c.stage != sent {
			continue
		}
		ctx := c.caller.ctx
		part := r.doubt.part(c.position)
		release := r.doubt.protect()
		b.continueAlone(c, func() (string, error) {
			defer release()
			result, err := part.wait(ctx)
			b.mu.Lock()
			defer b.mu.Unlock()
			part.doubt.holdReads(ctx)
			return result, err
		})
	}
	b.release(&r.command) // only now, or another command could acknowledge the number
}

// detach lets a call continue alone, as a command that may have had an attempt. mu is held.
func (b *Batcher) detach(c *call, state command) {
	b.continueAlone(c, func() (string, error) { return b.applyAlone(c.caller, &state) })
}

// continueAlone completes an admitted call in a goroutine. So the gate bounds these
// goroutines. mu is held.
func (b *Batcher) continueAlone(c *call, finish func() (string, error)) {
	c.stage = detached
	b.rt.Go(func() {
		permit := c.permit
		c.result, c.err = finish()
		attempt, inFlight := errors.AsType[proposal.InFlightError](c.err)
		if !inFlight {
			b.Gate.Leave(permit, c.err == nil)
		}
		b.complete(c)
		if inFlight {
			<-sched.Wait(b.rt, attempt.Ended)
			b.Gate.Leave(permit, true)
		}
	})
}

func (b *Batcher) applyAlone(w *caller, c *command) (string, error) {
	rejection := c.rejection(w.deadline)
	if rejection == nil {
		return b.apply(w.ctx, c, proposal.Priority{Deadline: w.deadline})
	}
	b.giveUp(c)
	_ = backoff.Sleep(w.ctx, b.rt, b.config.Closed, backoff.Pause) // slows down callers that retry at once
	return "", GaveUp(rsm.NotApplied, rejection)
}

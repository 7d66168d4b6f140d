package session

import (
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

var (
	markShared = sched.NewMark("replicated: commands share a batch")
	markSplit  = sched.NewMark("replicated: a command of a shared batch continues alone")
)

// due reports whether the sender should take the queue. Callers that were just woken
// probably have further commands, which would otherwise miss this batch's disk sync
// by microseconds. mu is held.
func (b *Batcher) due() bool {
	return len(b.queue) >= proposal.MaxEntries || len(b.queue) > 0 && b.waking.Load() == 0
}

// startSender starts the sender if it has work. mu is held.
func (b *Batcher) startSender() {
	if !b.sending && b.due() {
		b.sending = true
		b.rt.Go(b.send)
	}
}

// send is the sender's goroutine.
func (b *Batcher) send() {
	b.rt.Yield() // so that callers which are ready to run join the first batch
	for {
		b.mu.Lock()
		if b.sending = b.due(); !b.sending {
			b.mu.Unlock()
			return
		}
		admitted, waiting := b.admit(b.take())
		session, batch := b.seal(admitted)
		b.mu.Unlock()
		for _, c := range waiting {
			b.wait(c)
		}
		if batch != nil {
			b.config.Send(session, batch)
		}
	}
}

// take removes the calls for one batch from the queue. mu is held.
func (b *Batcher) take() []*call {
	n := 0
	for bytes := 0; n < min(len(b.queue), proposal.MaxEntries) && bytes < proposal.MaxBytes; n++ {
		bytes += len(b.queue[n].data)
	}
	calls := slices.Clone(b.queue[:n])
	clear(b.queue[:n])
	if n == len(b.queue) {
		b.queue = b.queue[:0]
	} else {
		b.queue = b.queue[n:]
	}
	return calls
}

// admit passes the calls that have no permit through the gate, as far as that has
// room. mu is held.
func (b *Batcher) admit(calls []*call) (admitted, waiting []*call) {
	fresh := calls
	if slices.ContainsFunc(calls, (*call).admitted) {
		fresh = slices.DeleteFunc(slices.Clone(calls), (*call).admitted)
	}
	permits := b.Gate.PassAll(len(fresh), func(i int) int { return len(fresh[i].data) })
	for i, c := range fresh[:permits.Len()] {
		c.permit = permits.At(i, len(c.data))
	}
	for _, c := range fresh[permits.Len():] {
		c.stage, c.caller.retained = gated, true
		waiting = append(waiting, c)
	}
	return slices.DeleteFunc(calls, func(c *call) bool { return c.stage == gated }), waiting
}

// wait queues a call at the gate.
func (b *Batcher) wait(c *call) {
	c.caller.group.Renews = deadline.IsRenewal(c.caller.ctx)
	dequeue := b.Gate.WaitWith(&c.caller.group, len(c.data), c.caller.deadline, func(p admission.Permit, v admission.Verdict) {
		b.decided(c, p, v == admission.Admitted)
	})
	b.mu.Lock()
	defer b.mu.Unlock()
	if c.stage == gated {
		c.dequeue = dequeue
	} else {
		dequeue() // the call may have been canceled meanwhile
	}
}

// decided takes the gate's decision about a call that has waited.
func (b *Batcher) decided(c *call, p admission.Permit, admitted bool) {
	b.mu.Lock()
	canceled := c.stage != gated
	switch {
	case canceled:
	case admitted:
		c.stage, c.permit, b.queue = queued, p, append(b.queue, c)
		b.startSender()
	default:
		c.stage, c.err = detached, GaveUp(rsm.NotApplied, admission.ErrOverloaded)
		b.complete(c)
	}
	b.mu.Unlock()
	if canceled && admitted {
		b.Gate.Leave(p, false)
	}
}

// seal numbers admitted calls, and returns their batch, or nil if all of them continue
// alone. mu is held.
func (b *Batcher) seal(calls []*call) (session uint64, _ *proposal.Batch) {
	batch := &proposal.Batch{
		Entries:   make([]string, 0, len(calls)),
		Deadlines: make([]time.Time, 0, len(calls)),
		Continues: make([]bool, 0, len(calls)),
	}
	shared, now := calls[:0], Now(b.rt)
	for _, c := range calls {
		if c.caller.traced || len(c.data) >= proposal.Large-proposal.Overhead || !b.number(&c.command) {
			b.detach(c)
			continue
		}
		e, _ := c.client.attempt(&c.command, now) // it has just begun
		c.stage, c.batch, c.index = sent, batch, len(shared)
		batch.Entries, batch.Deadlines = append(batch.Entries, proposal.Encode(b.rebase(e))), append(batch.Deadlines, c.caller.deadline)
		batch.Continues = append(batch.Continues, len(shared) > 0 && shared[len(shared)-1].caller == c.caller)
		shared = append(shared, c)
	}
	if len(shared) == 0 {
		return 0, nil
	} else if len(shared) > 1 {
		b.rt.Reach(markShared)
	}
	batch.Receive = func(first int, outcomes []rsm.Outcome) { b.receive(shared[first:first+len(outcomes)], outcomes) }
	return b.client.Session(), batch
}

// receive takes the outcomes of calls that were sent. It overwrites calls.
func (b *Batcher) receive(calls []*call, outcomes []rsm.Outcome) {
	applied := calls[:0]
	var canceled []*call
	b.mu.Lock()
	for i, c := range calls {
		if c.stage != sent {
			// The caller has left, but its permit is held until the outcome is known.
			c.known = outcomes[i]
			c.doubt.settle(outcomes[i])
			canceled = append(canceled, c)
		} else if b.settleSent(c, outcomes[i]) {
			applied = append(applied, c)
		}
	}
	b.madeRoom()
	b.mu.Unlock()
	for _, c := range canceled {
		b.Gate.Leave(c.permit, c.known.Kind != rsm.NotApplied)
	}
	b.Gate.LeaveAll(len(applied), func(i int) (admission.Permit, bool) { return applied[i].permit, true })
	b.complete(applied...)
}

// settleSent reports whether the outcome of a call's first attempt is its result.
// Otherwise the call continues alone. mu is held.
func (b *Batcher) settleSent(c *call, o rsm.Outcome) bool {
	b.settle(&c.command, o)
	if c.known.Kind == rsm.Applied {
		c.stage = detached
		c.result, c.err = c.known.Result, c.tooLarge
		return true
	}
	if len(c.batch.Entries) > 1 {
		b.rt.Reach(markSplit)
	}
	b.detach(c)
	return false
}

// detach lets an admitted call continue alone. So the gate bounds these goroutines.
// mu is held.
func (b *Batcher) detach(c *call) {
	c.stage = detached
	b.rt.Go(func() {
		permit := c.permit
		c.result, c.err = b.applyAlone(c)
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

func (b *Batcher) applyAlone(c *call) (string, error) {
	rejection := c.rejection(c.caller.deadline)
	if rejection == nil {
		return b.apply(c.caller.ctx, &c.command, proposal.Priority{Deadline: c.caller.deadline})
	}
	b.giveUp(&c.command)
	_ = backoff.Sleep(c.caller.ctx, b.rt, b.config.Closed, backoff.Pause) // slows down callers that retry at once
	return "", GaveUp(rsm.NotApplied, rejection)
}

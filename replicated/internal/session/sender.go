package session

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

var markShared = sched.NewMark("replicated: commands share a batch")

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
		maxRun := b.maxRun()
		b.mu.Lock()
		if b.sending = b.due(); !b.sending {
			b.mu.Unlock()
			return
		}
		admitted, waiting := b.admit(b.take())
		session, batch := b.seal(admitted, maxRun)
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

// seal divides admitted calls into runs, and numbers those. It returns their batch, or
// nil if all calls continue alone. mu is held.
func (b *Batcher) seal(calls []*call, maxRun int) (session uint64, _ *proposal.Batch) {
	calls = slices.DeleteFunc(calls, func(c *call) bool {
		alone := c.caller.traced || isLarge(c.data)
		if alone {
			b.detach(c, command{data: c.data})
		}
		return alone
	})
	runs := divide(calls, maxRun, b.rt.Now())
	batch := &proposal.Batch{
		Entries:   make([]string, 0, len(runs)),
		Deadlines: make([]time.Time, 0, len(runs)),
		Continues: make([]bool, 0, len(runs)),
	}
	now := Now(b.rt)
	var previous *caller
	for i := range runs {
		r := &runs[i]
		if !b.number(&r.command) { // nor will any later run get a number
			for j := i; j < len(runs); j++ {
				b.dissolve(&runs[j])
			}
			runs = runs[:i]
			break
		}
		r.enter(batch, i)
		e, _ := r.client.attempt(&r.command, now) // it has just begun
		batch.Entries = append(batch.Entries, b.encode(e, r.parts, 0))
		batch.Deadlines = append(batch.Deadlines, r.deadline())
		batch.Continues = append(batch.Continues, r.calls[0].caller == previous)
		previous = r.calls[len(r.calls)-1].caller
	}
	if len(runs) == 0 {
		return 0, nil
	}
	if len(calls) > 1 {
		b.rt.Reach(markShared)
	}
	batch.Receive = func(first int, outcomes []rsm.Outcome) { b.receive(runs[first:first+len(outcomes)], outcomes) }
	return b.client.Session(), batch
}

// isLarge reports whether a command travels alone because of its size.
func isLarge(command string) bool { return len(command) >= proposal.Large-proposal.Overhead }

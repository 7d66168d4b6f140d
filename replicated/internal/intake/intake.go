// Package intake is the leader's side of package replicated's command path. It admits
// the batches of all sessions to the log, and returns their outcomes.
package intake

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

// Config connects an Intake to its node.
type Config struct {
	IDs *proposal.IDs
	// Append passes at most MaxAppend entries to the log, in one request. It must
	// not block. The responses go to Intake.Settle or Intake.Refuse.
	Append    func(id machine.RequestID, b *proposal.Batch)
	MaxAppend int
	// HoldsBack, unless it is nil, reports whether the log must not get an entry yet. Its
	// batch is refused, so the proposer retries.
	HoldsBack func(entry string) bool
	// Refuses, unless it is nil, reports whether the log has no room for entries that have
	// passed the gate, and with which outcome they end.
	Refuses func(entries []string) (rsm.Outcome, bool)
	// Expired reports whether a session is known to have ended. Unless wait is set,
	// it returns false instead of waiting for Apply.
	Expired func(session uint64, wait bool) bool
	// RunLength is applier.Applier.RunLength.
	RunLength func() int
	// Timeout is how long a large command waits for registrations in flight.
	Timeout time.Duration
	Stopped <-chan struct{}
}

// Intake is safe for concurrent use.
type Intake struct {
	// Gate bounds what all sessions together have in the log and in front of Apply.
	Gate *admission.Controller

	rt       *sched.Scheduler
	config   Config
	held     held
	barrier  barrier
	appended proposal.Table
}

// New returns an Intake without batches.
func New(rt *sched.Scheduler, c Config) *Intake {
	in := &Intake{rt: rt, config: c, Gate: admission.New(rt, admission.Config{SlowStart: true, Bounded: true, Rejection: proposal.MarkOverloaded})}
	in.barrier = barrier{rt: rt, config: &in.config, pass: in.append}
	return in
}

// Admit proposes the entries of a batch, and does not block. Those for which the
// gate has room go together. Each of the others waits with its own deadline.
func (in *Intake) Admit(b *proposal.Batch) {
	// Only commands share a batch, so the first entry stands for all.
	if holdsBack := in.config.HoldsBack; holdsBack != nil && len(b.Entries) > 0 && holdsBack(b.Entries[0]) {
		b.Refuse()
		return
	}
	entries, ok := in.held.resolve(b.Entries)
	if !ok {
		b.Settle(0, rsm.Outcome{Kind: rsm.Malformed})
		return
	}
	if b.Urgent {
		for i := range entries {
			in.submit(b, i, entries[i:i+1], admission.Permits{})
		}
		return
	}
	permits := in.Gate.PassUnits(len(entries), func(i int) admission.Size { return sizeOf(entries[i]) })
	for from := 0; from < permits.Len(); from += in.config.MaxAppend {
		to := min(from+in.config.MaxAppend, permits.Len())
		in.submit(b, from, entries[from:to], permits.Part(from, to))
	}
	var group admission.Group
	for i := permits.Len(); i < len(entries); i++ {
		if i > 0 && !b.Deadlines[i].Equal(b.Deadlines[i-1]) { // so it is another call
			group = admission.Group{}
		}
		b.Queued(i, in.Gate.WaitUnit(&group, sizeOf(entries[i]), b.Deadlines[i], func(p admission.Permit, v admission.Verdict) {
			switch v {
			case admission.Admitted:
				in.submit(b, i, entries[i:i+1], p.Alone())
			case admission.Late:
				b.Settle(i, proposal.Overloaded)
			default:
				b.Settle(i, rsm.Outcome{Kind: rsm.NotApplied})
			}
		}))
	}
}

// sizeOf returns what an entry takes at the gate.
func sizeOf(entry string) admission.Size {
	return admission.Size{Bytes: len(entry), Further: max(shared.Count(entry)-1, 0)}
}

// submit proposes the entries of b from offset on. They form a batch of their own,
// which keeps its permits until the log responds, even if b is abandoned.
func (in *Intake) submit(b *proposal.Batch, offset int, entries []string, permits admission.Permits) {
	part := &proposal.Batch{Entries: entries, Options: b.Options}
	part.Receive = func(first int, outcomes []rsm.Outcome) {
		in.barrier.leave(part)
		if o := outcomes[0]; o.Kind == rsm.Expired && isLarge(part) {
			o.Result = in.held.hold(in.rt, entries[0])
			outcomes = []rsm.Outcome{o}
		}
		if permits.Len() > 0 {
			// Entries that do not reach Apply, such as registrations, are too cheap to
			// show the capacity.
			in.Gate.LeaveAll(len(outcomes), func(i int) (admission.Permit, bool) {
				permit := in.permitOf(permits, first+i, entries[first+i])
				return permit, outcomes[i].Kind == rsm.Applied && !outcomes[i].Cached
			})
		}
		if len(entries) == 1 { // a request for one result of a run travels alone
			outcomes[0] = shared.Select(entries[0], outcomes[0])
		}
		b.Settle(offset+first, outcomes...)
	}
	in.barrier.enter(part)
}

// permitOf returns the permit of an entry that has its outcome.
func (in *Intake) permitOf(permits admission.Permits, i int, entry string) admission.Permit {
	size := sizeOf(entry)
	permit := permits.OfUnit(i, size)
	// A run may have been formed before Apply became slow.
	if size.Further > 0 && size.Further >= 2*in.config.RunLength() {
		return permit.TooLong()
	}
	return permit
}

// isLarge reports whether a batch is a command that is held if its session has expired.
func isLarge(b *proposal.Batch) bool {
	return len(b.Entries) == 1 && len(b.Entries[0]) >= proposal.Large && b.Term == nil && !proposal.IsControl(b.Entries[0])
}

func (in *Intake) append(b *proposal.Batch) {
	if in.config.Refuses != nil {
		if o, refused := in.config.Refuses(b.Entries); refused {
			b.Settle(0, slices.Repeat([]rsm.Outcome{o}, len(b.Entries))...)
			return
		}
	}
	id := in.config.IDs.Next()
	in.appended.Add(id, b)
	in.config.Append(id, b)
}

// Settle delivers the outcomes of the entries from a request ID on. It reports
// whether they were awaited.
func (in *Intake) Settle(id machine.RequestID, outcomes ...rsm.Outcome) bool {
	return in.appended.Settle(id, outcomes...)
}

// Refuse ends a request that the log has refused.
func (in *Intake) Refuse(id machine.RequestID) {
	if b := in.appended.Find(id); b != nil {
		b.Refuse()
	}
}

// Abandon ends all requests, once another node leads. The log responds to each only
// when it reaches its index, which an idle log never does. A node that has forwarded
// an entry retries it, as it would on learning of the new leader.
func (in *Intake) Abandon() { in.appended.Abandon(in.appended.IDs()...) }

// Trace returns the trace of a pending entry, or nil.
func (in *Intake) Trace(id machine.RequestID) context.Context {
	if b := in.appended.Find(id); b != nil {
		return b.Trace
	}
	return nil
}

// Pending returns the number of requests that wait for the log.
func (in *Intake) Pending() int { return in.appended.Len() }

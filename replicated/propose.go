package replicated

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tick"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// MaxCommand is the maximum size of a command in bytes. Results should be no
// larger, because a result that exceeds one message cannot reach a caller on
// another node.
const MaxCommand = 32 << 20

// sessionOverhead is more than what a session adds to a command.
const sessionOverhead = 1 << 10

const (
	// patience is how many election timeouts to wait for another node before
	// suspecting that the request or response was lost.
	patience = 3
	// pause is how long a refused proposal waits if the leader does not change.
	pause = 10 * time.Millisecond
)

// probe is an entry without an effect: its session never exists. See probing.
var probe = rsm.Command{Session: math.MaxUint64, Seq: 1}.AppendTo(nil)

// abandonedError is the error of a context that ended while an attempt was in
// flight. The attempt takes resources until ended is closed.
type abandonedError struct {
	error
	ended <-chan struct{}
}

func (e abandonedError) Unwrap() error { return e.error }

// abandon calls finish in the background, which waits for the end of an attempt.
func abandon(rt *sched.Scheduler, cause error, finish func()) error {
	ended := make(chan struct{})
	rt.Go(func() {
		defer close(ended)
		finish()
	})
	return abandonedError{cause, ended}
}

// proposal is an attempt that waits for the leader's response.
type proposal struct {
	id      machine.RequestID
	leader  machine.NodeID
	outcome chan rsm.Outcome
	// withdraw is not nil if the attempt had to wait at this node's gate.
	withdraw func() bool

	// If the leader is another node:
	probing probing
	probe   machine.RequestID
	probed  chan rsm.Outcome
}

// propose waits for a leader, proposes an entry there once, and returns the
// outcome. If the error is nil and the entry was neither applied nor
// registered, the caller may retry. deadline is for the leader's gate; zero
// means none.
func (n *Node) propose(ctx context.Context, entry []byte, deadline time.Time) (rsm.Outcome, error) {
	view, err := n.awaitLeader(ctx)
	if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	return n.proposeIn(ctx, view, entry, deadline)
}

// proposeIn is propose for a view that has a leader.
func (n *Node) proposeIn(ctx context.Context, view *view, entry []byte, deadline time.Time) (o rsm.Outcome, _ error) {
	if len(entry) > MaxCommand+sessionOverhead {
		return rsm.Outcome{Kind: rsm.NotApplied}, fmt.Errorf("replicated: the log entry has %d bytes, expected at most %d", len(entry), MaxCommand+sessionOverhead)
	}
	if err := ctx.Err(); err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err // the entry was certainly not proposed
	}
	entry = n.large.strip(entry)
	p := proposal{leader: view.leader, outcome: n.calls.outcomes.Get().(chan rsm.Outcome)}
	var trace *traced
	if inject(ctx, n.config.Tracer, entry) != "" {
		trace = &traced{ctx: ctx}
	}
	switch {
	case p.leader == n.config.ID && tick.FromKeeper(ctx):
		n.submit(call{outcome: p.outcome, term: view.only}, string(entry), admission.Permit{})
	case p.leader == n.config.ID:
		p.withdraw = n.admit(call{outcome: p.outcome, term: view.only, trace: trace}, string(entry), deadline)
	default:
		p.id, p.probing = n.calls.add(call{outcome: p.outcome}), newProbing(n.rt.Now(), n.config.ElectionTimeout)
		f := newForward(n.rt, p.id, entry, deadline, n.sendsTimeouts(view))
		if trace != nil {
			f.trace = n.traceForward(trace, view)
			defer func() { trace.finish(o) }()
		}
		n.group.Tell(p.leader, f)
	}
	o, ended := n.await(ctx, view, &p)
	switch {
	case o.Kind == rsm.Unknown && p.withdraw != nil && p.withdraw():
		o.Kind = rsm.NotApplied
	case !ended:
		p := p // only this copy escapes to the heap
		return o, abandon(n.rt, ctx.Err(), func() { n.await(context.Background(), n.view.Load(), &p) })
	}
	switch o.Kind {
	case rsm.NotApplied:
		return o, n.pause(ctx, view)
	case rsm.Unknown:
		return o, n.Err()
	}
	return o, nil
}

// await waits for the leader's response. The outcome is Unknown if the leader is
// replaced, a message was lost, or the node stops. If ctx ends first, the attempt
// has not ended, and await may be called again.
func (n *Node) await(ctx context.Context, v *view, p *proposal) (o rsm.Outcome, ended bool) {
	for v.leader == p.leader && !ended {
		n.wake(v)
		select {
		case o = <-sched.Case(n.rt, p.outcome):
			n.calls.outcomes.Put(p.outcome)
			ended = true
		case probed := <-sched.Case(n.rt, p.probed):
			// A rejection may overtake earlier responses, so it shows nothing.
			p.probed, ended = nil, probed.Kind != rsm.NotApplied && len(p.outcome) == 0
		case <-sched.Case(n.rt, v.changed):
			if v = n.view.Load(); p.id != 0 && v.leader == p.leader && p.probing.next(n.rt.Now()) {
				n.sendProbe(v, p)
			}
		case <-sched.Case(n.rt, ctx.Done()):
			return o, false
		case <-sched.Wait(n.rt, n.group.Stopped()):
			ended = true
		}
	}
	// A call at this node's gate stays until the machine answers it and so frees
	// its slot.
	if p.id != 0 {
		n.calls.take(p.id)
		n.calls.take(p.probe)
	}
	return o, true
}

// sendsTimeouts reports whether the leader of v is known to read timeouts.
func (n *Node) sendsTimeouts(v *view) bool {
	timed := n.timed.Load()
	return timed != nil && timed.leader == v.leader && timed.term == v.term
}

// sendProbe sends a probe, or repeats one that has no response yet.
func (n *Node) sendProbe(v *view, p *proposal) {
	n.rt.Reach(markProbe)
	if p.probed == nil {
		p.probed = make(chan rsm.Outcome, 1)
		p.probe = n.calls.add(call{outcome: p.probed})
	}
	n.group.Tell(p.leader, newForward(n.rt, p.probe, probe, time.Time{}, n.sendsTimeouts(v)))
}

// admit proposes an entry to this node's machine once it has passed the gate.
// If the entry has to wait, withdraw is not nil, and reports whether it has
// removed the entry in time.
func (n *Node) admit(c call, entry string, deadline time.Time) (withdraw func() bool) {
	entry, ok := n.held.resolve(entry)
	if !ok {
		n.tell(c, rsm.Outcome{Kind: rsm.Malformed})
		return nil
	}
	if len(entry) >= largeCommand && c.term == nil && !isControl(entry) {
		c.large = entry
	}
	if p, ok := n.intake.Pass(len(entry)); ok {
		n.submit(c, entry, p)
		return nil
	}
	return n.intake.Wait(len(entry), deadline, func(p admission.Permit, v admission.Verdict) {
		switch v {
		case admission.Admitted:
			n.submit(c, entry, p)
		case admission.Late:
			n.tell(c, overloaded)
		default:
			n.tell(c, rsm.Outcome{Kind: rsm.NotApplied})
		}
	})
}

func (n *Node) submit(c call, entry string, p admission.Permit) {
	c.permit, c.submitted = p, true
	switch n.barrier.enter(submission{c, entry}) {
	case 0:
		n.appendEntry(submission{c, entry})
	case 1:
		first := submission{c, entry} // only this copy escapes to the heap
		n.rt.Go(func() { n.passBarrier(first) })
	}
}

// pause waits until it makes sense to propose a refused entry again.
func (n *Node) pause(ctx context.Context, v *view) error {
	timer := n.rt.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-sched.Case(n.rt, v.changed):
	case <-sched.Case(n.rt, timer.C):
	case <-sched.Case(n.rt, ctx.Done()):
		return ctx.Err()
	case <-sched.Wait(n.rt, n.group.Stopped()):
		return n.Err()
	}
	return nil
}

// settle completes a local or forwarded proposal.
func (n *Node) settle(id machine.RequestID, o rsm.Outcome) {
	if c, ok := n.calls.take(id); ok {
		n.tell(c, o)
	}
}

// abandonProposals completes the proposals to this node's machine, once another
// node leads. The machine responds to each only when the log reaches its index,
// which an idle log never does. The new view has already ended the attempts of
// local callers. A node that has forwarded an entry retries it, as it would on
// learning of the new leader.
func (n *Node) abandonProposals() {
	for _, id := range n.calls.submitted() {
		n.settle(id, rsm.Outcome{Kind: rsm.Unknown})
	}
}

// tell delivers the outcome of a proposal.
func (n *Node) tell(c call, o rsm.Outcome) {
	c.trace.finish(o)
	if c.registers {
		n.barrier.endRegistration()
	}
	if o.Kind == rsm.Expired && c.large != "" {
		o.Result = n.held.hold(n.rt, c.large)
	}
	if c.permit != (admission.Permit{}) {
		// Entries that do not reach Apply, such as registrations, are too cheap to
		// show the capacity.
		n.intake.Leave(c.permit, o.Kind == rsm.Applied && !o.Cached)
	}
	switch {
	case c.outcome != nil:
		c.outcome <- o
	default:
		n.group.Tell(c.from, answer{c.id, o})
	}
}

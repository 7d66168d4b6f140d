package replicated

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tick"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/intake"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/route"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A command passes these stages, each in a package under internal:
//
//	session.Batcher  admits and numbers the commands of concurrent callers
//	route.Router     sends their batch to the leader
//	intake.Intake    admits the batches of all sessions to the log
//	applier.Applier  applies the committed entries, and returns the outcomes

// MaxCommand is the maximum size of a command in bytes. Results should be no
// larger, because a result that exceeds one message cannot reach a caller on
// another node.
const MaxCommand = proposal.MaxCommand

// patience is how many election timeouts to wait for another node before
// suspecting that the request or response was lost.
const patience = 3

// connectStages creates the stages of a node whose group is recovered.
func connectStages(n *Node, replica *rsm.Replica) {
	c, stopped := &n.config, n.group.Stopped()
	n.applier = applier.New(n.rt, applier.Config{
		Owner: applierOwner{n}, App: n.app, Replica: replica, Trace: n.tracing.applies(n), Stopped: stopped, Closed: ErrClosed,
		SnapshotBytes: c.SnapshotBytes, CommitDelay: min(c.CommitDelay, c.ElectionTimeout/2),
	})
	propose, maxAppend := proposer(n.log)
	n.intake = intake.New(n.rt, intake.Config{
		IDs: n.calls.ids, MaxAppend: maxAppend, Expired: n.applier.Expired, Timeout: patience * c.ElectionTimeout, Stopped: stopped,
		Append: func(id machine.RequestID, b *proposal.Batch) { n.submit(id, propose(b.Entries), b.Term) },
	})
	n.router = route.New(n.rt, route.Config{
		Self: c.ID, IDs: n.calls.ids, Admit: n.intake.Admit, ProbeAfter: patience * c.ElectionTimeout,
		Wake: func() { n.wake(n.view.Load()) },
		Forward: func(to machine.NodeID, reads route.Features, id machine.RequestID, b *proposal.Batch) {
			for _, m := range forwardsOf(n.rt.Now(), id, b, reads, n.tracing.encode(b.Trace)) {
				n.group.Tell(to, m)
			}
		},
	})
	n.session = session.New(n.rt, session.Config{Limits: c.Limits, Propose: n.propose, Send: n.send, Traced: n.tracing.records, Closed: stopped})
}

// send is session.Config.Send.
func (n *Node) send(_ uint64, b *proposal.Batch) {
	if n.renumbering.holdsBack() || n.view.Load().Removed || n.applier.HasStopped() {
		b.Refuse()
	} else {
		n.router.Send(b)
	}
}

// propose waits for a leader, proposes an entry there once, and returns the
// outcome. If the error is nil and the entry was neither applied nor
// registered, the caller may retry. deadline is for the leader's gate; zero
// means none.
func (n *Node) propose(ctx context.Context, entry string, deadline time.Time) (rsm.Outcome, error) {
	view, err := n.awaitLeader(ctx)
	if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	return n.proposeIn(ctx, view, entry, deadline, nil)
}

// proposeIn is propose for a view that has a leader. term is as in proposal.Options.
func (n *Node) proposeIn(ctx context.Context, view *view, entry string, deadline time.Time, term *uint64) (rsm.Outcome, error) {
	if limit := MaxCommand + proposal.Overhead; len(entry) > limit {
		return rsm.Outcome{Kind: rsm.NotApplied}, fmt.Errorf("replicated: the log entry has %d bytes, expected at most %d", len(entry), limit)
	}
	if err := ctx.Err(); err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err // the entry was certainly not proposed
	}
	entry = n.large.Strip(entry)
	trace := n.tracing.attempt(ctx, entry, view.leader)
	p := proposal.NewSingle(entry, deadline, proposal.Options{Term: term, Urgent: tick.FromKeeper(ctx), Trace: trace.ctx})
	n.router.Send(&p.Batch)
	o, err := p.Wait(ctx, n.rt)
	trace.finish(o)
	switch {
	case err != nil:
	case o.Kind == rsm.NotApplied:
		err = n.pause(ctx, view)
	case o.Kind == rsm.Unknown:
		err = n.Err()
	}
	return o, err
}

// submit passes a proposal to the machine. Unless term is nil, the machine must still
// lead in that term. The view cannot decide this, because it lags behind the machine.
func (n *Node) submit(id machine.RequestID, op machine.Op, term *uint64) {
	if term == nil {
		n.group.Request(id, op)
		return
	}
	n.group.Decide(id, func(m machine.Machine) machine.Op {
		if leader, current := m.(replog.Node).Reign(); leader != n.config.ID || current != *term {
			n.intake.Refuse(id)
			return nil
		}
		return op
	})
}

// pause waits until it makes sense to propose a refused entry again.
func (n *Node) pause(ctx context.Context, v *view) error {
	timer := n.rt.NewTimer(backoff.Pause)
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

package membership

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
)

// ForwarderConfig connects a Forwarder to its node.
type ForwarderConfig struct {
	Life  *lifecycle.Life
	Views *view.Tracker
	// IDs is shared with the forwarded proposals, whose responses look the same.
	IDs *proposal.IDs
	// Execute is that of this node's Executor.
	Execute func(context.Context, message.Edit) rsm.Outcome
	// Send sends a message to another node. Delivery is not guaranteed.
	Send func(to machine.NodeID, m machine.Data)
	// Wake makes a quiet machine check its leader.
	Wake func(*view.View)

	ElectionTimeout time.Duration
	// ResponseTimeout is how long to wait before suspecting that an edit or its
	// response was lost.
	ResponseTimeout time.Duration
}

// Forwarder takes edits to the leader, and their outcomes back. It is safe for
// concurrent use.
type Forwarder struct {
	rt     *sched.Scheduler
	config ForwarderConfig

	mu sync.Mutex
	// pending has the edits that were sent. Each channel has room for the outcome.
	pending map[machine.RequestID]chan rsm.Outcome
}

// NewForwarder returns a Forwarder without edits.
func NewForwarder(rt *sched.Scheduler, c ForwarderConfig) *Forwarder {
	return &Forwarder{rt: rt, config: c, pending: map[machine.RequestID]chan rsm.Outcome{}}
}

// Attempt is the node's Editor. It passes an edit to the leader, and returns the
// response.
func (f *Forwarder) Attempt(ctx context.Context, e message.Edit) (rsm.Outcome, error) {
	v, err := f.config.Views.AwaitLeader(ctx)
	// A removed node gets no messages from the leader. But an edit with a version
	// may be the one that removed it, and still needs its outcome.
	if errors.Is(err, view.ErrRemoved) && e.Version != 0 {
		v = f.guessLeader()
		err = f.config.Life.Err()
	}
	if err != nil {
		return notApplied, err
	}
	if err := ctx.Err(); err != nil {
		return notApplied, err
	}

	if v.Leads() {
		o := f.config.Execute(ctx, e)
		if o.Kind == rsm.NotApplied || o.Kind == rsm.Unknown {
			return o, f.config.Views.Pause(ctx, v)
		}
		return o, nil
	}

	outcome := make(chan rsm.Outcome, 1)
	e.ID = f.add(outcome)
	defer f.take(e.ID)
	f.config.Send(v.Leader, e)
	return f.await(ctx, v, outcome)
}

// guessLeader returns a view with a random member as leader.
func (f *Forwarder) guessLeader() *view.View {
	v := *f.config.Views.Current()
	if len(v.Members) > 0 {
		v.Leader = v.Members[f.rt.Rand().IntN(len(v.Members))].ID
	}
	return &v
}

// await waits for the response of v's leader. The outcome is Unknown if another node
// becomes leader, or on a timeout.
func (f *Forwarder) await(ctx context.Context, v *view.View, outcome <-chan rsm.Outcome) (rsm.Outcome, error) {
	timeout := f.rt.NewTimer(f.config.ResponseTimeout)
	defer timeout.Stop()
	sentTo := v.Leader
	// It keeps waiting while there is no leader, because a change may end the term,
	// and the same node is then reelected and responds. A retry would start another
	// change while another edit waits, possibly forever.
	for v.Leader == sentTo || v.Leader == 0 || v.Removed {
		if v.Removed {
			// It retries soon, because it stops after an election timeout.
			timeout.Reset(f.config.ElectionTimeout / 4)
		}
		f.config.Wake(v)
		select {
		case o := <-sched.Case(f.rt, outcome):
			if o.Kind == rsm.NotApplied {
				return o, f.config.Views.Pause(ctx, v)
			}
			return o, nil
		case <-sched.Case(f.rt, v.Changed()):
			v = f.config.Views.Current()
		case <-sched.Case(f.rt, timeout.C):
			return unknown, nil
		case <-sched.Case(f.rt, ctx.Done()):
			return unknown, ctx.Err()
		case <-sched.Wait(f.rt, f.config.Life.Stopped()):
			return unknown, f.config.Life.Err()
		}
	}
	return unknown, nil
}

// Serve executes an edit that another node has sent, and responds. It does not block.
func (f *Forwarder) Serve(from machine.NodeID, e message.Edit) {
	if !f.config.Life.BeginEdit() {
		return
	}
	f.rt.Go(func() {
		defer f.config.Life.EndTask()
		o := f.config.Execute(context.Background(), e)
		f.config.Send(from, message.Response{ID: e.ID, Outcome: o})
	})
}

// Deliver takes a response from another node, and reports whether an edit has waited
// for it.
func (f *Forwarder) Deliver(r message.Response) bool {
	outcome := f.take(r.ID)
	if outcome == nil {
		return false
	}
	outcome <- r.Outcome
	return true
}

// Pending returns the number of edits that wait for another node.
func (f *Forwarder) Pending() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.pending)
}

func (f *Forwarder) add(outcome chan rsm.Outcome) machine.RequestID {
	f.mu.Lock()
	defer f.mu.Unlock()
	id := f.config.IDs.Next()
	f.pending[id] = outcome
	return id
}

func (f *Forwarder) take(id machine.RequestID) chan rsm.Outcome {
	f.mu.Lock()
	defer f.mu.Unlock()
	outcome := f.pending[id]
	delete(f.pending, id)
	return outcome
}

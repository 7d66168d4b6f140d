package replicated

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// calls tracks the pending requests to the machine.
type calls struct {
	mu sync.Mutex
	// last is the most recent request ID. The first ID is random, because a
	// read must not reuse the ID of a read from before a restart.
	last    machine.RequestID
	waiting map[machine.RequestID]call
	// outcomes pools empty channels for proposals. A call completes at most
	// once, so its channel can be reused after the outcome was received. The
	// pool is not global, because a channel must stay in its synctest bubble.
	outcomes sync.Pool
}

// call identifies the receiver of a response. A proposal's outcome goes to a
// local goroutine, or to the node from under the request ID id. Any other
// result goes to a local goroutine. Each channel buffers one value.
type call struct {
	outcome chan rsm.Outcome
	from    machine.NodeID
	id      machine.RequestID
	result  chan answered
	permit  admission.Permit // of a proposal to this node's machine
	term    *Term            // if the proposal is valid only in one term
	trace   *traced          // if the proposal is traced
	// submitted marks a proposal to this node's machine.
	submitted bool
	// registers marks an rsm.Register that has passed the barrier.
	registers bool
	// large is the entry of a proposal that is to be held if its session has expired.
	large string
	// question is the batch of reads that waits for the result.
	question *question
}

// answered is the response to a request other than a proposal. err is set if
// the machine refused the request.
type answered struct {
	answer replog.Answer
	err    error
}

func newCalls(rt *sched.Scheduler) *calls {
	return &calls{
		last: machine.RequestID(rt.Rand().Uint64() >> 1), waiting: map[machine.RequestID]call{},
		outcomes: sync.Pool{New: func() any { return make(chan rsm.Outcome, 1) }},
	}
}

// add registers a call under a new request ID.
func (c *calls) add(x call) machine.RequestID {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last++
	c.waiting[c.last] = x
	return c.last
}

// take removes and returns a pending call.
func (c *calls) take(id machine.RequestID) (call, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	x, ok := c.waiting[id]
	delete(c.waiting, id)
	return x, ok
}

// submitted returns the IDs of the pending proposals to this node's machine, in
// ascending order.
func (c *calls) submitted() (ids []machine.RequestID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, x := range c.waiting {
		if x.submitted {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// request submits a request other than a proposal, and waits for the response.
func (n *Node) request(ctx context.Context, op machine.Op) (replog.Answer, error) {
	result := make(chan answered, 1)
	id := n.calls.add(call{result: result})
	defer n.calls.take(id)
	n.group.Request(id, op)
	select {
	case r := <-sched.Case(n.rt, result):
		if r.err != nil {
			return replog.Answer{}, fmt.Errorf("replicated: %v was refused: %w", op, r.err)
		}
		return r.answer, nil
	case <-sched.Case(n.rt, ctx.Done()):
		return replog.Answer{}, ctx.Err()
	case <-sched.Wait(n.rt, n.group.Stopped()):
		return replog.Answer{}, n.Err()
	}
}

// application receives the machine's output from the host. Its methods must not
// block, so slow work runs in other goroutines.
type application struct{ *Node }

// Refused completes a request that had no effect.
func (n application) Refused(id machine.RequestID, op machine.Op, m machine.Machine) {
	c, ok := n.calls.take(id)
	switch {
	case !ok: // no call waits any more
	case c.question != nil:
		n.readAnswered(c.question, replog.Answer{})
	case c.result == nil:
		n.tell(c, rsm.Outcome{Kind: rsm.NotApplied})
	default:
		why := m.(replog.Node).Check(op)
		if why == nil { // the node stops before the machine sees the request
			why = ErrClosed
		}
		c.result <- answered{err: why}
	}
}

// Reply completes a request.
func (n application) Reply(id machine.RequestID, result machine.Result) {
	c, ok := n.calls.take(id)
	if !ok {
		return // no call waits any more
	}
	answer := result.(replog.Answered).Answer()
	switch {
	case c.question != nil:
		n.readAnswered(c.question, answer)
	case c.result != nil:
		c.result <- answered{answer: answer}
	case answer.Outcome == replog.Nothing:
		n.tell(c, rsm.Outcome{Kind: rsm.NotApplied})
	default:
		n.tell(c, rsm.Outcome{Kind: rsm.Unknown})
		n.rt.Reach(markInDoubt)
	}
}

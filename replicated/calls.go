package replicated

import (
	"context"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// calls tracks the pending requests other than proposals.
type calls struct {
	ids     *proposal.IDs
	mu      sync.Mutex
	waiting map[machine.RequestID]call
}

// call is the receiver of a response. One field is set. Each channel buffers one value.
type call struct {
	// outcome is for an edit that was sent to the leader.
	outcome chan rsm.Outcome
	// result is for a request to this node's machine.
	result chan answered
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
	return &calls{ids: proposal.NewIDs(rt.Rand().Uint64()), waiting: map[machine.RequestID]call{}}
}

// add registers a call under a new request ID.
func (c *calls) add(x call) machine.RequestID {
	c.mu.Lock()
	defer c.mu.Unlock()
	id := c.ids.Next()
	c.waiting[id] = x
	return id
}

// take removes and returns a pending call.
func (c *calls) take(id machine.RequestID) (call, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	x, ok := c.waiting[id]
	delete(c.waiting, id)
	return x, ok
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
	case !ok:
		n.intake.Refuse(id)
	case c.question != nil:
		n.readAnswered(c.question, replog.Answer{})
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
	answer := result.(replog.Answered).Answer()
	switch c, _ := n.calls.take(id); {
	case c.question != nil:
		n.readAnswered(c.question, answer)
	case c.result != nil:
		c.result <- answered{answer: answer}
	case answer.Outcome == replog.Nothing:
		n.intake.Settle(id, rsm.Outcome{Kind: rsm.NotApplied})
	case n.intake.Settle(id, rsm.Outcome{Kind: rsm.Unknown}):
		n.rt.Reach(markInDoubt)
	}
}

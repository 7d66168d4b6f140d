package replicated

import (
	"context"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// calls are the requests to the machine that wait for an answer.
type calls struct {
	mu sync.Mutex
	// last is the number given last. The first number is random, because a read
	// must not have the number of a read from before a restart.
	last    machine.RequestID
	waiting map[machine.RequestID]call
	// outcomes has empty channels for proposals. A call is answered at most once,
	// so its channel can be reused when the outcome was received. The pool is not
	// global, because a channel must stay in its synctest bubble.
	outcomes sync.Pool
}

// call says who waits for an answer. The outcome of a proposal goes to a
// goroutine of this node, or to the node from, where the call has the number
// id. The result of another request goes to a goroutine of this node. The
// channels have room for one answer.
type call struct {
	outcome chan rsm.Outcome
	from    machine.NodeID
	id      machine.RequestID
	result  chan answered
	permit  permit // of a proposal to this node's machine
	// question is that of the reads that wait for the result.
	question *question
}

// answered is the answer to a request that is not a proposal. err says why the
// machine has refused it.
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

// add gives a call its number, which no other request of the node has.
func (c *calls) add(x call) machine.RequestID {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last++
	c.waiting[c.last] = x
	return c.last
}

// take returns a call that waits, and forgets it.
func (c *calls) take(id machine.RequestID) (call, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	x, ok := c.waiting[id]
	delete(c.waiting, id)
	return x, ok
}

// request makes a request to the machine that is not a proposal, and returns
// the answer.
func (n *Node) request(ctx context.Context, op machine.Op) (replog.Answer, error) {
	result := make(chan answered, 1)
	id := n.calls.add(call{result: result})
	defer n.calls.take(id)
	n.group.Request(id, op)
	select {
	case r := <-sched.Case(n.rt, result):
		if r.err != nil {
			return replog.Answer{}, fmt.Errorf("replicated: %v is refused: %w", op, r.err)
		}
		return r.answer, nil
	case <-sched.Case(n.rt, ctx.Done()):
		return replog.Answer{}, ctx.Err()
	case <-sched.Wait(n.rt, n.group.Stopped()):
		return replog.Answer{}, n.Err()
	}
}

// application is what the host calls with the output of the machine. Its
// methods must return soon: other goroutines do everything that takes time.
type application struct{ *Node }

// Refused answers a request that has had no effect.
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

// Reply answers a request.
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

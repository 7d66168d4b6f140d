// Package calls matches the responses of a node's log to its pending requests, other
// than proposals: reads, membership changes, leadership transfers and snapshots.
package calls

import (
	"context"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Group is the part of a host.Group that takes requests.
type Group interface {
	Request(machine.RequestID, machine.Op) bool
	Decide(machine.RequestID, func(machine.Machine) machine.Op) bool
}

// Config connects a Table to its node.
type Config struct {
	// IDs is shared with the proposals, whose responses come from the same machine.
	IDs   *proposal.IDs
	Life  *lifecycle.Life
	Group Group
}

// Response is the result of a request. Err is set if the machine has refused it.
type Response struct {
	Answer replog.Answer
	Err    error
}

// Receiver gets at most one response, in the group's goroutine. It must not block.
type Receiver interface{ Receive(Response) }

// Future is a Receiver for which a goroutine waits.
type Future chan Response

// NewFuture returns a Future with room for its response.
func NewFuture() Future { return make(Future, 1) }

// Receive implements Receiver.
func (f Future) Receive(r Response) { f <- r }

// Table has the pending requests. It is safe for concurrent use.
type Table struct {
	rt     *sched.Scheduler
	config Config

	mu      sync.Mutex
	pending map[machine.RequestID]Receiver
}

// New returns an empty Table.
func New(rt *sched.Scheduler, c Config) *Table {
	return &Table{rt: rt, config: c, pending: map[machine.RequestID]Receiver{}}
}

// Request submits a request, and waits for the response.
func (t *Table) Request(ctx context.Context, op machine.Op) (replog.Answer, error) {
	response := NewFuture()
	id := t.Add(response)
	defer t.Cancel(id)
	t.config.Group.Request(id, op)
	select {
	case r := <-sched.Case(t.rt, (<-chan Response)(response)):
		if r.Err != nil {
			return replog.Answer{}, fmt.Errorf("replicated: %v was refused: %w", op, r.Err)
		}
		return r.Answer, nil
	case <-sched.Case(t.rt, ctx.Done()):
		return replog.Answer{}, ctx.Err()
	case <-sched.Wait(t.rt, t.config.Life.Stopped()):
		return replog.Answer{}, t.config.Life.Err()
	}
}

// Post submits a request whose response is ignored.
func (t *Table) Post(op machine.Op) { t.config.Group.Request(t.config.IDs.Next(), op) }

// Add returns a new request ID, whose response goes to r.
func (t *Table) Add(r Receiver) machine.RequestID {
	t.mu.Lock()
	defer t.mu.Unlock()
	id := t.config.IDs.Next()
	t.pending[id] = r
	return id
}

// Decide submits the request that choose returns for the machine's current state,
// under an ID from Add. If that is nil, there is no request and no response.
func (t *Table) Decide(id machine.RequestID, choose func(machine.Machine) machine.Op) {
	t.config.Group.Decide(id, choose)
}

// Cancel drops a request. It reports whether that was pending, in which case its
// Receiver gets no response.
func (t *Table) Cancel(id machine.RequestID) bool { return t.take(id) != nil }

// Reply delivers the machine's response, and reports whether the request was pending.
func (t *Table) Reply(id machine.RequestID, answer replog.Answer) bool {
	r := t.take(id)
	if r == nil {
		return false
	}
	r.Receive(Response{Answer: answer})
	return true
}

// Refuse is Reply for a request that had no effect. m knows the reason.
func (t *Table) Refuse(id machine.RequestID, op machine.Op, m machine.Machine) bool {
	r := t.take(id)
	if r == nil {
		return false
	}
	reason := m.(replog.Node).Check(op)
	if reason == nil { // the node stops before the machine sees the request
		reason = lifecycle.ErrClosed
	}
	r.Receive(Response{Err: reason})
	return true
}

// Pending returns the number of requests that wait for a response.
func (t *Table) Pending() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.pending)
}

func (t *Table) take(id machine.RequestID) Receiver {
	t.mu.Lock()
	defer t.mu.Unlock()
	r := t.pending[id]
	delete(t.pending, id)
	return r
}

package group

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// ErrUnavailable means that too few nodes have answered in time.
var ErrUnavailable = errors.New("too few nodes answer")

// errRingChanged ends requests that wait while the node takes another ring, or
// begins to serve their partition.
var errRingChanged = errors.New("the ring has changed")

// reply is how a call ends.
type reply struct {
	entry   eventual.Entry // of a read
	listing listing        // of a list
	err     error
}

func notApplied(err error) error { return outcome.NotApplied(err) }
func unknown(err error) error    { return unknownError{outcome.Cause(err)} }

// unknownError is an rsm.ErrUnknown.
type unknownError struct{ cause error }

func (e unknownError) Error() string   { return fmt.Sprintf("%v: %v", rsm.ErrUnknown, e.cause) }
func (e unknownError) Unwrap() []error { return []error{rsm.ErrUnknown, e.cause} }

// call is a request to this node's machine or to another node.
type call struct {
	deadline time.Time
	// end is called once, and must not block.
	end func(reply)
}

// calls are those that have not ended.
type calls struct {
	mu sync.Mutex
	// last begins at random, so that an answer to an earlier life of the node is
	// not taken for one to this life.
	last machine.RequestID
	open map[machine.RequestID]call
}

func (c *calls) begin(deadline time.Time, end func(reply)) machine.RequestID {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last++
	c.open[c.last] = call{deadline, end}
	return c.last
}

// end ends a call, unless it has ended.
func (c *calls) end(id machine.RequestID, o reply) {
	c.mu.Lock()
	found, is := c.open[id]
	delete(c.open, id)
	c.mu.Unlock()
	if is {
		found.end(o)
	}
}

// overdue returns the calls whose time is over.
func (c *calls) overdue(now time.Time) (ids []machine.RequestID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, call := range c.open {
		if !call.deadline.After(now) {
			ids = append(ids, id)
		}
	}
	return ids
}

// call lets start make a request, and waits for its outcome, or until interrupt
// is closed.
func (s *Store) call(ctx context.Context, deadline time.Time, interrupt <-chan struct{}, start func(machine.RequestID)) reply {
	if ctx.Err() != nil {
		return reply{err: notApplied(outcome.ContextErr(ctx))}
	}
	ended := make(chan reply, 1)
	id := s.calls.begin(deadline, func(o reply) { ended <- o })
	start(id)
	select {
	case o := <-ended:
		return o
	case <-interrupt:
		s.cancel(id, errInterrupted)
	case <-ctx.Done():
		s.cancel(id, outcome.ContextErr(ctx))
	case <-s.group.Stopped():
		s.cancel(id, s.group.Err())
	}
	return <-ended
}

var errInterrupted = errors.New("other nodes are suspected")

// ask makes a request to this node's machine.
func (s *Store) ask(id machine.RequestID, op machine.Op) {
	if err := s.outvoted.Load(); err != nil {
		s.calls.end(id, reply{err: notApplied(*err)})
	} else if !s.group.Request(id, op) {
		s.calls.end(id, reply{err: notApplied(s.closed())})
	}
}

// closed returns why the group takes no request.
func (s *Store) closed() error {
	if err := s.group.Err(); err != nil {
		return err
	}
	return errors.New("the node is stopping")
}

// cancel ends a call whose outcome is not known.
func (s *Store) cancel(id machine.RequestID, why error) {
	s.calls.end(id, reply{err: unknown(why)})
	s.group.Request(id, eventual.Cancel{})
}

// application is the side of a Store that the host sees.
type application struct{ *Store }

// Reply implements host.Application.
func (a application) Reply(id machine.RequestID, result machine.Result) {
	answer := result.(eventual.Answer)
	o := reply{entry: answer.Entry}
	if answer.Failed {
		o.err = unknown(errRingChanged)
	}
	a.calls.end(id, o)
}

// Refused implements host.Application. A node that stops refuses what it would
// otherwise accept.
func (a application) Refused(id machine.RequestID, op machine.Op, m machine.Machine) {
	switch op.(type) {
	case eventual.Cancel, eventual.Congestion: // no call waits for them
		return
	}
	err := m.(*eventual.Node).Check(op)
	if err == nil {
		err = a.closed()
	}
	a.calls.end(id, reply{err: notApplied(err)})
}

// Apply implements host.Application. The store has no commands.
func (application) Apply(machine.Command) {}

// Stepped implements host.Application.
func (a application) Stepped(m machine.Machine) {
	if data := m.(*eventual.Node).Data(); data.Epoch() != a.peers.view.Load().epoch {
		a.logger.Info("the store has another ring", "version", data.Ring().Version, "nodes", data.Ring().Nodes)
		a.follow(data)
	}
}

package named

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
)

// maxAge is the number of ticks for which a call waits for other nodes.
const maxAge = 20

// pending is a call that waits for other nodes. Until it is applied, it is an
// order: a decrement that waits for rights. Then it waits for a second copy.
type pending struct {
	call   Call
	caller machine.RequestID
	ticket uint64 // a lower one has priority
	age    int

	applied bool
	value   int64

	// request is the ID of its latest request to the peers.
	request   uint64
	responded []machine.NodeID
}

func (n *Node) begin(id machine.RequestID, call Call) {
	n.now = call.Now
	call.Replicated = call.Amount != 0 && (call.Replicated || call.Key.Bounded)
	e := n.load(call.Key)
	err := n.checkCall(call)
	if err == nil {
		err = n.checkLimits(call, e.value())
	}
	switch {
	case err != nil:
		n.reply(id, 0, outcome.NotApplied(err))
	case call.Amount == 0:
		n.reply(id, e.value(), nil)
	case !call.Replicated:
		value, _ := n.add(e, call.Amount) // the counter is not bounded
		n.reply(id, value, nil)
	default:
		c := pending{call: call, caller: id}
		n.renew(&c)
		c.ticket = c.request
		if !call.Key.Bounded || call.Amount > 0 {
			c.value, c.applied = n.add(e, call.Amount)
		}
		n.calls = append(n.calls, c)
	}
}

// checkCall returns why a call cannot begin or continue, or nil.
func (n *Node) checkCall(c Call) error {
	switch err := n.Ready(); {
	case err != nil:
		return err
	case c.Key.expiredAt(n.horizon) && !c.Key.expiredAt(n.now) && n.ClockProblem() != nil:
		return fmt.Errorf("%w: %w", ErrExpired, n.ClockProblem())
	case c.Key.expiredAt(max(n.now, n.horizon)):
		return ErrExpired
	case c.Replicated && len(n.peers) > 0 && !slices.ContainsFunc(n.peers, n.canWitness):
		return fmt.Errorf("%w: no active member can store a second copy", ErrUnreachable)
	}
	return nil
}

func (n *Node) canWitness(p peer) bool { return p.reachable() && n.Status(p.node) == Active }

func (n *Node) checkLimits(c Call, value int64) error {
	if c.Amount > 0 && value > MaxValue-c.Amount || c.Amount < 0 && value < -MaxValue-c.Amount {
		return fmt.Errorf("%w: the value %d would pass ±2^56", ErrLimit, value)
	}
	if c.Amount != 0 && n.Len() >= n.config.MaxCounters && n.counters.get(c.Key) == "" {
		return fmt.Errorf("%w: the node has %d counters: raise MaxCounters, or let counters expire", ErrLimit, n.Len())
	}
	return c.Validate()
}

// add applies and stores an update, unless the node lacks the rights.
func (n *Node) add(e entry, amount int64) (value int64, applied bool) {
	if !n.apply(&e, amount) {
		return 0, false
	}
	n.store(e)
	return e.value(), true
}

// renew begins another request to all peers.
func (n *Node) renew(c *pending) {
	n.ticket++
	c.request, c.responded = n.ticket, nil
}

// serve continues the pending calls.
func (n *Node) serve() {
	waiting, reserved := n.calls[:0], map[Key]bool{}
	for _, c := range n.calls {
		err := n.checkCall(c.call)
		if err == nil && !c.applied {
			err = n.order(&c, reserved)
		}
		switch alone := err == nil && len(n.peers) == 0; {
		case c.applied && (alone || len(c.responded) > 0):
			n.reply(c.caller, c.value, nil)
		case err != nil:
			n.fail(c, err)
		case c.age > maxAge:
			n.fail(c, fmt.Errorf("%w: the call has timed out", ErrUnreachable))
		default:
			waiting = append(waiting, c)
		}
	}
	n.calls = waiting
}

func (n *Node) fail(c pending, cause error) {
	if c.applied {
		n.reply(c.caller, 0, outcome.Unknown(cause))
	} else {
		n.reply(c.caller, 0, outcome.NotApplied(cause))
	}
}

func (n *Node) cancel(id machine.RequestID) {
	if i := slices.IndexFunc(n.calls, func(c pending) bool { return c.caller == id }); i >= 0 {
		n.fail(n.calls[i], context.Canceled)
		n.calls = slices.Delete(n.calls, i, i+1)
	}
}

// requestsFor returns the requests that a peer has not been sent since the last tick.
func (n *Node) requestsFor(p *peer) (requests []request) {
	if !p.established || !p.reachable() {
		return nil
	}
	for _, c := range n.calls {
		if c.request <= p.requested || slices.Contains(c.responded, p.node) {
			continue
		}
		q := request{id: c.request, ticket: c.ticket, entry: n.packed(c.call.Key)}
		if !c.applied {
			q.need = -c.call.Amount
		}
		requests = append(requests, q)
	}
	p.requested = n.ticket
	return requests
}

// respond serves a peer's request. Only an active member confirms a second copy:
// the others may not know a joiner, and do not wait for more from a leaving node.
func (n *Node) respond(p *peer, q request) {
	k := q.entry.key()
	if k.expiredAt(n.horizon) || q.need == 0 && n.Ready() != nil {
		return
	}
	n.ticket = max(n.ticket, q.ticket)
	n.merge(q.entry)
	if q.need > 0 {
		n.give(p, k, q)
	}
	p.responses = append(p.responses, response{q.id, n.packed(k)})
}

func (n *Node) collect(p *peer, responses []response) {
	ids := make(map[uint64]bool, len(responses))
	for _, r := range responses {
		n.merge(r.entry)
		ids[r.id] = true
	}
	for i := range n.calls {
		if c := &n.calls[i]; ids[c.request] && !slices.Contains(c.responded, p.node) {
			c.responded = append(c.responded, p.node)
		}
	}
}

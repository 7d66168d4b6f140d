// Package group runs a node of package counter on a host: a counter that every
// process of a cluster can increment while it is cut off.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: "data", Listen: ":7001", Peers: peers})
//	likes, err := group.Start(h, group.Config{})
//	err = likes.Add(ctx, 1)        // returns when it is on this node's disk
//	value, err := likes.Value(ctx) // of all that is known here
//	err = h.Close()
package group

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
)

// Config describes one counter of a host. All nodes have the same ID and
// Bounded. The zero Config is a counter that may be negative.
type Config struct {
	// ID is the number of the group on the host: different for each counter.
	ID uint64
	// Bounded makes a counter that is never below zero: see
	// counter.Counter.Rights.
	Bounded bool
	// Interval is that of counter.Config: 100 µs to 2 years, or 0 for 100 ms.
	Interval time.Duration
	// Changed, if not nil, is called with each new value. It must return soon.
	Changed func(value int64)
}

// ErrUnknown means that the node has stopped, or the context has ended, before
// the answer. The operation may or may not have an effect.
var ErrUnknown = machine.ErrUnknown

// Counter is one node of a counter. Its methods may be called by several
// goroutines at once.
type Counter struct {
	group  *host.Group
	runner *host.Runner
}

// maxPending is how many requests may wait for the disk at the same time.
const maxPending = 1024

// Start starts the node, from the data that the host has of it. Its peers are the
// other nodes of the host's cluster.
func Start(h *host.Host, c Config) (_ *Counter, err error) {
	defer func() { err = h.Retract(err) }()
	protocol, err := counter.NewProtocol(counter.Config{Nodes: h.Identity().Nodes, Bounded: c.Bounded, Interval: c.Interval})
	if err != nil {
		return nil, err
	}
	if err := durations.Check("Interval", c.Interval); err != nil {
		return nil, fmt.Errorf("counter: configuration: %w", err)
	}
	g, err := h.Recover(host.GroupConfig{ID: c.ID, Protocol: protocol, Codec: newCodec(c.Bounded)})
	if err != nil {
		return nil, err
	}
	app := &application{Runner: host.NewRunner(g, maxPending), changed: c.Changed}
	if err := g.Start(app); err != nil {
		return nil, err
	}
	return &Counter{g, app.Runner}, nil
}

// Add counts n, which may be negative, and returns when this is durable at this
// node. If the error is ErrUnknown, n may count or not. Any other error is
// machine.ErrNotApplied, and wraps host.ErrClosed, the error of the context, or
// an error of package counter.
func (c *Counter) Add(ctx context.Context, n int64) error {
	return c.ask(ctx, counter.Add{Amount: n})
}

// Give gives rights to decrement a bounded counter to another node.
func (c *Counter) Give(ctx context.Context, to machine.NodeID, amount int64) error {
	return c.ask(ctx, counter.Give{To: to, Amount: amount})
}

// Retire ends this node's part of the counter. Another node takes over what it
// has counted. When Retired returns true, the process can be removed.
func (c *Counter) Retire(ctx context.Context, heir machine.NodeID) error {
	return c.ask(ctx, counter.Retire{Heir: heir})
}

func (c *Counter) ask(ctx context.Context, op machine.Op) error {
	_, err := c.runner.Do(ctx, host.Request{Op: op})
	switch {
	case err == nil || errors.As(err, new(host.RefusedError)): // names op already
		return err
	case errors.Is(err, machine.ErrNotApplied) && errors.Is(err, host.ErrClosed) && c.group.Err() != nil:
		err = outcome.NotApplied(fmt.Errorf("the counter is closed: %w", c.group.Err()))
	}
	return fmt.Errorf("counter: %v: %w", op, err)
}

// Value returns the sum of all that is known here. It waits for no other node.
// The error is a counter.ErrOverflow, or host.ErrClosed.
func (c *Counter) Value(ctx context.Context) (int64, error) {
	type result struct {
		value int64
		err   error
	}
	r, err := look(ctx, c.group, func(n *counter.Node) result {
		value, err := n.Value()
		return result{value, err}
	})
	return r.value, errors.Join(err, r.err)
}

// Rights returns by how much this node may decrement a bounded counter.
func (c *Counter) Rights(ctx context.Context) (int64, error) {
	return look(ctx, c.group, (*counter.Node).Rights)
}

// Retired reports whether another node has taken over what this one has counted.
func (c *Counter) Retired(ctx context.Context) (handed bool, err error) {
	return look(ctx, c.group, func(n *counter.Node) bool {
		_, handed := n.Retired()
		return handed
	})
}

// look returns what f says of the machine, at a moment when nothing changes it.
func look[T any](ctx context.Context, g *host.Group, f func(n *counter.Node) T) (none T, err error) {
	var found T // not read after an error: f may still be called
	if err := g.Look(ctx, func(m machine.Machine) { found = f(m.(*counter.Node)) }); errors.Is(err, host.ErrClosed) {
		return none, fmt.Errorf("counter: the counter is closed: %w", err)
	} else if err != nil {
		return none, err
	}
	return found, nil
}

// Close stops the node. Its data stay on the host.
func (c *Counter) Close() { c.group.Close() }

// application reports changes of the value.
type application struct {
	*host.Runner
	changed func(int64)
	value   int64
}

// Stepped implements host.Application.
func (a *application) Stepped(m machine.Machine) {
	value, err := m.(*counter.Node).Value()
	if err != nil || value == a.value {
		return
	}
	a.value = value
	if a.changed != nil {
		a.changed(value)
	}
}

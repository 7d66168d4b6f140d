// Package group runs a durable replicated counter, for applications. Every node
// accepts updates, even while partitioned, and all nodes converge on the same
// value.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: "data", Listen: ":7001", Peers: peers, TLS: tls})
//	likes, err := group.Start(h, group.Config{})
//	err = likes.Add(ctx, 1)        // returns once durable on this node
//	value, err := likes.Value(ctx) // may lag behind other nodes
//	err = h.Close()
//
// Reads are local and may be stale. If a node loses its disk, updates that had
// not reached another node are lost. See [docs/build/counter.md].
//
// # Limits
//
// With n nodes, an update reaches another node after about n/2 times
// Config.Interval. Updates can fail with tenet.ErrOverloaded, which protects
// the node that is called, but not a slower peer. Anyone who can send to a node
// can change the value. The host's log grows to files of 64 MiB even for one
// counter, unless host.Config.SegmentBytes keeps them small.
//
// [docs/build/counter.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/counter.md
package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Config configures one counter on a host. ID and Bounded must be the same on
// all nodes. The zero Config is an unbounded counter.
type Config struct {
	// ID is the group ID on the host. Each counter needs its own.
	ID uint64
	// Bounded keeps the counter from going below zero. See
	// [counter.Counter.Rights]. A node refuses updates with counter.ErrOther once a
	// majority of the nodes has reported the other value.
	Bounded bool
	// Interval is the gossip interval, clamped to between 100 µs and 2 years; 0
	// means 100 ms. See [counter.Config].
	Interval time.Duration
	// Changed, if not nil, is called with each new value. It must not block.
	// A blocked call makes the node not ready, and after 5 s Health names it,
	// as does the error of a Shutdown whose context has ended. A panic is
	// logged, and the node continues.
	Changed func(value int64)
	// Logger receives warnings for operators; nil means slog.Default().
	Logger *slog.Logger
}

// ErrUnknown means that the node stopped or the context was done before the
// result was known. The operation may or may not take effect.
var ErrUnknown = machine.ErrUnknown

// Counter is one node of a counter. It is safe for concurrent use.
type Counter struct {
	group     *host.Group
	runner    *host.Runner
	writes    admission.Writes
	host      *host.Host
	receipts  *receipts
	agreement *agreement
	logger    *slog.Logger
	calls     *running.Calls // of Config.Changed
	// stopping rejects requests during Shutdown, and callers counts those in flight.
	stopping atomic.Bool
	callers  atomic.Int64
}

// maxPending is how many requests may wait for the disk at the same time.
const maxPending = 1024

// Start starts the counter on h, recovering any stored state. Its peers are the
// other nodes of the host's cluster.
func Start(h *host.Host, c Config) (_ *Counter, err error) {
	defer func() { err = h.Retract(err) }()
	if id := h.Identity(); id.Joined() {
		return nil, fmt.Errorf("counter: node %d joined the cluster later, but the members of this counter are fixed: "+
			"start it on the initial nodes, or use counter/named/group", id.Node)
	}
	logger := cmp.Or(c.Logger, slog.Default())
	c.Interval = durations.Clamp(logger, "the counter's Interval", c.Interval)
	protocol, err := counter.NewProtocol(counter.Config{Nodes: h.Identity().Nodes, Bounded: c.Bounded, Interval: c.Interval})
	if err != nil {
		return nil, err
	}
	r := &receipts{self: counter.Replica{Node: h.Identity().Node}}
	g, err := h.Recover(host.GroupConfig{ID: c.ID, Protocol: protocol, Codec: newCodec(c.Bounded, r)})
	if err != nil {
		return nil, err
	}
	agreed := &agreement{
		rt: sched.Of(h), group: g, self: h.Identity().Node, nodes: h.Identity().Nodes,
		bounded: c.Bounded, differing: map[machine.NodeID]bool{},
	}
	logger = logger.With("group", c.ID)
	app := &application{
		Runner: host.NewRunner(g, maxPending), agreement: agreed,
		changed: c.Changed, calls: running.InApplication(sched.Of(h)), logger: logger,
	}
	if err := g.Start(app); err != nil {
		return nil, err
	}
	return &Counter{
		group: g, runner: app.Runner, writes: admission.ForWrites(h, g, 0), host: h,
		receipts: r, agreement: agreed, logger: logger, calls: app.calls,
	}, nil
}

// Add adds n, which may be negative, and returns once the update is durable on
// this node.
//
// After ErrUnknown, the update may take effect, now or later. Value does not show
// whether it will, and a retry may count twice. To keep a stock from being
// oversold, retry only decrements.
//
// Every other error matches machine.ErrNotApplied and wraps its cause:
// host.ErrClosed, tenet.ErrOverloaded, the context's error or an error of package
// counter.
func (c *Counter) Add(ctx context.Context, n int64) error {
	return c.ask(ctx, counter.Add{Amount: n})
}

// Give transfers decrement rights of a bounded counter to another node. A retry
// after ErrUnknown may transfer them twice, which does not change the value.
func (c *Counter) Give(ctx context.Context, to machine.NodeID, amount int64) error {
	return c.ask(ctx, counter.Give{To: to, Amount: amount})
}

// Retire stops this node from accepting updates and passes its total (its
// contribution to the value) to the node heir. The node can be removed once
// [Counter.Retired] returns true. After ErrUnknown, repeat the call. It fails with
// counter.ErrRetired if the first one has taken effect.
func (c *Counter) Retire(ctx context.Context, heir machine.NodeID) error {
	return c.ask(ctx, counter.Retire{Heir: heir})
}

func (c *Counter) ask(ctx context.Context, op machine.Op) error {
	err := c.submit(ctx, op)
	switch {
	case err == nil || errors.As(err, new(host.RefusedError)): // names op already
		return err
	case errors.Is(err, machine.ErrNotApplied) && errors.Is(err, host.ErrClosed) && c.group.Err() != nil:
		err = outcome.NotApplied(fmt.Errorf("the counter is closed: %w", c.group.Err()))
	}
	return fmt.Errorf("counter: %v: %w", op, err)
}

func (c *Counter) submit(ctx context.Context, op machine.Op) error {
	c.callers.Add(1) // first, so that Shutdown sees the call or the call sees Shutdown
	defer c.callers.Add(-1)
	if c.stopping.Load() {
		return outcome.NotApplied(host.ErrClosed)
	}
	if outvoted, err := c.agreement.conflict(); outvoted {
		return outcome.NotApplied(err)
	}
	_, err := c.writes.Do(ctx, deadline.Of(ctx), c.runner, op, 0)
	return err
}

// Value returns the sum of all updates known to this node, without contacting
// its peers. It can fail with counter.ErrOverflow, host.ErrClosed or the
// context's error.
func (c *Counter) Value(ctx context.Context) (int64, error) {
	type result struct {
		value int64
		err   error
	}
	begun := sched.Of(c.host).Now()
	r, err := look(ctx, c.group, func(n *counter.Node) result {
		value, err := n.Value()
		return result{value, err}
	})
	err = errors.Join(err, r.err)
	c.host.Observe(begun, true, err)
	return r.value, err
}

// Rights returns the amount by which this node may decrement a bounded counter.
func (c *Counter) Rights(ctx context.Context) (int64, error) {
	return look(ctx, c.group, (*counter.Node).Rights)
}

// Retired reports whether the heir has taken over this node's total.
func (c *Counter) Retired(ctx context.Context) (handed bool, err error) {
	return look(ctx, c.group, func(n *counter.Node) bool {
		_, handed := n.Retired()
		return handed
	})
}

// look calls f with the machine between two steps and returns the result.
func look[T any](ctx context.Context, g *host.Group, f func(n *counter.Node) T) (none T, err error) {
	var found T // not read after an error: f may still be called
	if err = g.AwaitCluster(ctx); err == nil {
		err = g.Look(ctx, func(m machine.Machine) { found = f(m.(*counter.Node)) })
	}
	if errors.Is(err, host.ErrClosed) {
		return none, fmt.Errorf("counter: the counter is closed: %w", err)
	} else if err != nil {
		return none, err
	}
	return found, nil
}

// Close stops the counter. Its data stays on the host.
func (c *Counter) Close() { c.group.Close() }

// application reports changes of the value, and compares Bounded with the peers.
type application struct {
	*host.Runner
	agreement *agreement
	changed   func(int64)
	value     int64
	calls     *running.Calls // of changed
	panics    callback.Panics
	logger    *slog.Logger
}

// Tell implements host.Application.
func (a *application) Tell(from machine.NodeID, message []byte) {
	a.agreement.receive(from, announcement(message))
}

// Stepped implements host.Application.
func (a *application) Stepped(m machine.Machine) {
	a.agreement.announce()
	value, err := m.(*counter.Node).Value()
	if err != nil || value == a.value {
		return
	}
	a.value = value
	if a.changed == nil {
		return
	}
	err = a.calls.Run("Config.Changed", func() error {
		a.changed(value)
		return nil
	})
	if err != nil {
		a.panics.Note(a.logger, a.agreement.rt.Now(), err)
	}
}

package group

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/counter/internal/named"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Config configures a node. The zero Config is valid.
type Config struct {
	// ID is the group ID on the host. It must be the same on all nodes.
	ID uint64
	// Interval is how long a node collects changes before it sends them; 0 means
	// 20 ms. A longer one saves traffic, and makes reads staler.
	Interval time.Duration
	// MaxCounters is the number of counters at which this node refuses to create
	// more; 0 means 10 million. It still merges those of its peers.
	MaxCounters int
	// Logger receives warnings for operators; nil means slog.Default().
	Logger *slog.Logger
}

const (
	// maxPending is how many calls may wait for the disk or for peers.
	maxPending   = 1024
	packetBytes  = 256 << 10
	tickInterval = 500 * time.Millisecond
	pollInterval = 10 * time.Millisecond
)

// Counters is one node of a group of counters. It is safe for concurrent use.
type Counters struct {
	rt     *sched.Scheduler
	host   *host.Host
	group  *host.Group
	runner *host.Runner
	config Config
	// Calls that wait for peers have their own admission control, so that a slow
	// peer does not hold up the others.
	local, replicated admission.Writes
	background        sched.WaitGroup
	// stopping rejects calls during Shutdown, and callers counts those in flight.
	stopping atomic.Bool
	callers  atomic.Int64
}

// Start starts a node on h, recovers its counters, and serves clients. The first
// members are the host's initial nodes. To change them, h must be Dynamic. A
// restart waits up to 1 s for a peer.
func Start(h *host.Host, config Config) (_ *Counters, err error) {
	defer func() { err = h.Retract(err) }()
	founders := h.Identity().Nodes
	if config.Interval < 0 || config.MaxCounters < 0 {
		return nil, fmt.Errorf("counters: Interval is %v and MaxCounters is %d, expected neither to be negative", config.Interval, config.MaxCounters)
	}
	if len(founders) > named.MaxMembers {
		return nil, fmt.Errorf("counters: there are %d nodes, expected at most %d: let the others use a Client", len(founders), named.MaxMembers)
	}
	config.Logger = cmp.Or(config.Logger, slog.Default()).With("group", config.ID)
	config.MaxCounters = cmp.Or(config.MaxCounters, 10_000_000)
	rt := sched.Of(h)
	g, err := h.Recover(host.GroupConfig{ID: config.ID, Codec: named.Codec{}, Protocol: named.Protocol{
		Founders: founders, Incarnation: 1 + rt.Rand().Uint64N(1<<56), PacketBytes: rt.Scale(packetBytes), MaxCounters: config.MaxCounters,
		Interval: durations.Clamp(config.Logger, "the counters' Interval", cmp.Or(config.Interval, 20*time.Millisecond)),
	}})
	if err != nil {
		return nil, err
	}
	c := &Counters{
		rt: rt, host: h, group: g, runner: host.NewRunner(g, maxPending), config: config,
		local: admission.ForWrites(h, g, 0), replicated: admission.ForWrites(h, g, 0),
	}
	if err := g.Start(&application{Runner: c.runner, group: g, logger: config.Logger}); err != nil {
		return nil, err
	}
	c.awaitContact()
	server := rpc.Serve(h, kind(config.ID), c.handle)
	c.background.Go(rt, func() {
		defer server.Close()
		for c.tick(context.Background()) == nil {
			_ = c.sleep(context.Background(), tickInterval) // the next tick fails too
		}
	})
	return c, nil
}

// awaitContact lets a restarted node learn that it was evicted or has an old disk,
// before it takes updates that it could not merge.
func (c *Counters) awaitContact() {
	ctx, cancel := c.rt.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = c.await(ctx, (*named.Node).Informed) // a partitioned node serves too
}

// Add adds n, which may be negative, and returns the resulting value at this node
// once the update is durable there. For a bounded counter it is AddReplicated.
//
// An error matches machine.ErrNotApplied or machine.ErrUnknown. After the latter,
// Value does not show whether the update will take effect, and a retry may count
// twice. To keep a stock from being oversold, retry only decrements.
func (c *Counters) Add(ctx context.Context, k Key, n int64) (int64, error) {
	return k.describe(c.do(ctx, k.call(n, false)))
}

// AddReplicated is like Add, but also waits until the update is durable on a
// second member, unless the group has only one. A decrement of a bounded counter
// first fetches the rights that this node lacks. The call waits at most about
// 10 s for other nodes.
func (c *Counters) AddReplicated(ctx context.Context, k Key, n int64) (int64, error) {
	return k.describe(c.do(ctx, k.call(n, true)))
}

// Value returns the sum of the updates that this node knows.
func (c *Counters) Value(ctx context.Context, k Key) (int64, error) { return c.Add(ctx, k, 0) }

// Len returns the number of counters that this node holds.
func (c *Counters) Len(ctx context.Context) (int, error) { return look(ctx, c, (*named.Node).Len) }

func (c *Counters) do(ctx context.Context, call named.Call) (int64, error) {
	c.callers.Add(1) // first, so that Shutdown sees the call or the call sees Shutdown
	defer c.callers.Add(-1)
	if c.stopping.Load() {
		return 0, outcome.NotApplied(host.ErrClosed)
	}
	if call.Amount == 0 {
		call.Now = millis(c.rt.Now())
		return c.submit(ctx, host.Request{Op: call, ReadOnly: true})
	}
	writes := c.local
	if call.Replicated || call.Key.Bounded {
		writes = c.replicated
	}
	permit, err := writes.Enter(ctx, deadline.Of(ctx), 0)
	if err != nil {
		return 0, err
	}
	call.Now = millis(c.rt.Now())
	value, err := c.submit(ctx, host.Request{Op: call, Cancel: named.Cancel})
	writes.Leave(permit, err)
	return value, err
}

func (c *Counters) submit(ctx context.Context, q host.Request) (int64, error) {
	response, err := c.runner.Do(ctx, q)
	if err != nil {
		return 0, err
	}
	result := response.(named.Result)
	return result.Value, result.Err
}

// tick gives the node the time. It waits for the step, so that ticks do not pile
// up behind a stalled disk.
func (c *Counters) tick(ctx context.Context) error {
	if err := c.group.AwaitCluster(ctx); err != nil {
		return err
	}
	t := named.Tick{Now: millis(c.rt.Now())}
	for id, p := range c.host.Peers() {
		if !p.Connected {
			t.Disconnected = append(t.Disconnected, id)
		}
	}
	slices.Sort(t.Disconnected)
	c.runner.Post(t)
	return c.group.Look(ctx, func(machine.Machine) {})
}

func (c *Counters) sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-sched.Case(c.rt, c.rt.After(d)):
		return nil
	case <-sched.Case(c.rt, c.group.Stopped()):
		return c.group.Err()
	case <-sched.Wait(c.rt, ctx.Done()):
		return ctx.Err()
	}
}

// await polls the node until a condition holds.
func (c *Counters) await(ctx context.Context, condition func(*named.Node) bool) error {
	for {
		if holds, err := look(ctx, c, condition); holds || err != nil {
			return err
		}
		if err := c.sleep(ctx, pollInterval); err != nil {
			return err
		}
	}
}

// look calls f with the node between two steps, and returns the result.
func look[T any](ctx context.Context, c *Counters, f func(*named.Node) T) (none T, _ error) {
	if err := c.group.AwaitCluster(ctx); err != nil {
		return none, err
	}
	var found T // not read after an error: f may still be called
	if err := c.group.Look(ctx, func(m machine.Machine) { found = f(m.(*named.Node)) }); err != nil {
		return none, err
	}
	return found, nil
}

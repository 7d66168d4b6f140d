// Package bare simulates hosts without a service, for Tenet's own tests.
//
// A protocol tolerates lost messages, late timers and a node that fails, and so it
// hides most mistakes of its runtime. The machine here tolerates nothing: it does what
// the workload requests, and compares what the host does with an exact model.
//
// A run has two phases. Under the faults of its plan, operations may fail. In the
// drills that follow, each operation must succeed, and each report needs a cause.
//
// # Checks
//
// File operations and Accept also fail at random here.
//
//   - What a host has acknowledged would survive a power loss at that moment:
//     records, snapshots, peers, addresses, settings and groups. The check
//     opens a crashed copy of the disk at sampled moments.
//   - No timer fires early, commands and ordinary messages keep their order,
//     and calls report their true outcome.
//   - Without a fault, every message arrives unless a later one makes it
//     obsolete, timers fire on time, and the host logs no warning.
//   - Stalls, full disks and lost peers are reported in time, and only while
//     they last. Nodes reconnect within their backoff.
//   - No closed, unopened or destroyed group pins the log. A log with a tiny
//     state has at most 4 segments.
//
// The system is called host, and has no scenarios. The extended tests run it;
// "--system all" and tenet verify do not.
package bare

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// System runs the packages host, wal, blob, transport and rpc.
var System = &sim.System{
	Name: "host",
	Settings: []sim.Setting{
		sim.Choice("nodes", "2 2 3"),
		sim.Choice("segment-bytes", "4096 1024 16384"),
		sim.Choice("think", "600ms 200ms"),
		sim.Choice("errors", "0 0 3 15"), // in percent: see node.fails
	},
	New: func(w *sim.World) sim.Service {
		c := &cluster{
			w:          w,
			inspector:  w.Outside("inspector"),
			nodes:      make([]*node, len(w.Machines)),
			received:   map[uint64]bool{},
			repeatable: map[uint64]bool{},
			calls:      map[uint64]*call{},
		}
		for range w.Machines {
			c.stored = append(c.stored, newStored())
		}
		return sim.Service{Node: c.run, Check: c.drill, Health: c.checkHealth, State: c.inspectAll}
	},
}

// cluster is the state of one run.
type cluster struct {
	w         *sim.World
	inspector *sim.Process
	// nodes has the latest incarnations, and stored the models of their disks. The
	// index is the node ID minus 1.
	nodes  []*node
	stored []*stored

	lastID   uint64 // of messages, calls and blobs
	received map[uint64]bool
	// repeatable has the parts that were sent without a connection. The host sends such a
	// part once more, and both copies may arrive.
	repeatable map[uint64]bool
	calls      map[uint64]*call
	// calmSince is when the last fault stopped having effects, or 0 if one has some.
	calmSince time.Duration
}

func (c *cluster) newID() uint64 {
	c.lastID++
	return c.lastID
}

func (c *cluster) calm() bool { return c.calmSince > 0 }

func (c *cluster) oneIn(n int) bool { return c.w.Rand().IntN(n) == 0 }

func pick[T any](c *cluster, from ...T) T { return from[c.w.Rand().IntN(len(from))] }

// node is one incarnation of a node.
type node struct {
	*sim.Process
	devices
	c      *cluster
	id     machine.NodeID
	stored *stored
	host   *host.Host
	client *rpc.Client
	// groups has those that were started, even if they are closed.
	groups map[uint64]*group

	ready, administering, warned bool
	// hasGivenUp means that the node stops because it could not start a group.
	hasGivenUp bool
	// summaryTime is the most that computing a summary takes.
	summaryTime time.Duration
	// peers is the last result of Host.Peers, from the time peersAt.
	peers   map[machine.NodeID]transport.PeerStats
	peersAt time.Time
	// changes and stops count the calls of PeerChanged and PeerStopped.
	changes, stops int
}

// run is the main function of a node.
func (c *cluster) run(p *sim.Process) (err error) {
	n := &node{Process: p, c: c, id: p.Machine.ID, stored: c.stored[p.Machine.ID-1], groups: map[uint64]*group{}}
	n.summaryTime, c.nodes[n.id-1] = pick(c, time.Microsecond, 200*time.Millisecond), n
	config := p.HostConfig()
	config.Dynamic, config.Logger = true, slog.New(warnings{p.Logger.Handler(), n})
	config.Folder, config.Network = folder{p.Folder, n, "."}, network{p.Network, n}
	if n.host, err = host.Open(config); err != nil {
		return err
	}
	if err := errors.Join(n.serve(config), n.host.Close()); err != nil {
		if n.injected && sim.DiskError(err) { // the simulator excuses only its own faults
			return nil
		}
		return err
	}
	n.first().stored.acknowledge(n.first().state) // Close flushes the log
	n.inspect()
	return nil
}

func (n *node) serve(config host.Config) error {
	if err := n.startGroups(); err != nil {
		return err
	}
	if n.host.AwaitCluster(n.Stopping) != nil {
		return n.host.Err()
	}
	n.stored.hasCluster = true
	server := rpc.ServeLimited(n.host, "echo", n.handle, servingLimit)
	n.client = rpc.NewClient(rpc.Config{Kind: "echo", Network: config.Network})
	n.ready = true
	n.inspect()
	n.Work(func(ctx context.Context) error {
		ctx, cancel := n.WithTimeout(ctx, time.Second)
		defer cancel()
		return pick(n.c, operations...)(n, ctx)
	})
	select {
	case <-sched.Case(n.Scheduler, n.host.Done()):
	case <-sched.Wait(n.Scheduler, n.Stopping.Done()):
	}
	n.ready = false
	n.client.Close()
	server.Close()
	return nil
}

// first returns the group that always runs.
func (n *node) first() *group { return n.groups[firstGroup] }

// next returns the node to which this one sends its blobs.
func (n *node) next() machine.NodeID { return n.id%machine.NodeID(len(n.c.nodes)) + 1 }

// demand ends the run with a violation unless ok is true.
func (n *node) demand(ok bool, property, format string, args ...any) {
	if !ok && !n.Killed() {
		n.c.w.Failf(property, "%s: %s", n.Name, fmt.Sprintf(format, args...))
	}
}

// await polls done until ctx ends.
func (n *node) await(ctx context.Context, what string, done func() bool) error {
	for pause := time.Millisecond; !done(); pause = min(4*pause, 100*time.Millisecond) {
		if ctx.Err() != nil {
			return fmt.Errorf("expected that %s: %w", what, ctx.Err())
		}
		n.Sleep(pause)
	}
	return nil
}

// concurrently makes count calls of f at about the same time.
func (n *node) concurrently(count int, f func() error) error {
	var running sched.WaitGroup
	errs := make([]error, count)
	for i := range errs {
		running.Go(n.Scheduler, func() {
			n.Sleep(n.Jitter(2 * n.c.w.Duration("sync")))
			errs[i] = f()
		})
	}
	running.Wait(n.Scheduler)
	return errors.Join(errs...)
}

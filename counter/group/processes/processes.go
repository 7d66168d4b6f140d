// Package processes runs a counter as it runs in production: three processes,
// each with a folder on a real disk, connected by TCP. Meanwhile package
// processtest breaks what can break.
//
// It is checked that
//
//   - a node never forgets an increment that it has acknowledged;
//   - when all faults are over, all nodes come to the same value: the sum of all
//     increments that were acknowledged, and of none, some or all of those whose
//     outcome was unknown.
//
// Programs that call [Evidence] must begin with processtest.Main.
package processes

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
)

const (
	nodeCount = 3
	// How long there are faults.
	evidenceTime     = 5 * time.Second
	evidenceTimeDeep = time.Hour
)

// Evidence runs a counter as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	r := &run{program: program, time: o.Duration(evidenceTime, evidenceTimeDeep), patience: processtest.HealTime, say: o.Say}
	return r.evidence(ctx, processtest.Options{Seed: o.Seed})
}

// program is what the processes run.
var program = processtest.Register("counter", start)

func start(s *processtest.Settings) (processtest.Node, error) {
	h, err := host.Open(host.Config{
		ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
		SegmentBytes: 64 << 10, // so that old files are removed
	})
	if err != nil {
		return nil, err
	}
	c, err := group.Start(h, group.Config{})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return &node{h, c}, nil
}

// node is a node in its process.
type node struct {
	*host.Host
	counter *group.Counter
}

// value is the request that asks for the value. All others are increments.
const value = "value"

// Ask implements processtest.Node.
func (n *node) Ask(ctx context.Context, request string) (string, error) {
	if request == value {
		sum, err := n.counter.Value(ctx)
		return strconv.FormatInt(sum, 10), err
	}
	amount, err := strconv.ParseInt(request, 10, 64)
	if err == nil {
		err = n.counter.Add(ctx, amount)
	}
	if err != nil && !errors.Is(err, group.ErrUnknown) {
		err = fmt.Errorf("%w: %w", processtest.ErrNoEffect, err)
	}
	return "", err
}

// Close implements processtest.Node.
func (n *node) Close(context.Context) error { return n.Host.Close() }

// run is a run in progress.
type run struct {
	program string
	time    time.Duration
	// patience is how long the nodes may take to agree, without faults.
	patience time.Duration
	say      func(format string, args ...any)
	clients  []*client
}

func (r *run) evidence(ctx context.Context, o processtest.Options) evidence.Rung {
	o.Program, o.Nodes, o.Ready = r.program, nodeCount, value
	report, err := processtest.Run(ctx, o, r.in)
	rung := report.Rung(err)
	if rung.Outcome == evidence.NotRun {
		return rung
	}
	all := r.total()
	if rung.Outcome == evidence.Holds {
		rung.Result = fmt.Sprintf("%s increments on %d nodes, %d of unknown outcome: all nodes have the same value, in which each counts once; %s",
			digits.Grouped(all.increments), nodeCount, all.unknowns, rung.Result)
	}
	rung.Figures["increments"], rung.Figures["unknown"] = all.increments, all.unknowns
	return rung
}

func (r *run) in(ctx context.Context, c *processtest.Cluster) error {
	var working []func(context.Context)
	for i, m := range c.Members {
		one := &client{node: m, random: c.Random(uint64(100 + i))}
		r.clients = append(r.clients, one)
		working = append(working, one.run)
	}
	c.Start(ctx)
	c.Rounds(ctx, r.time, r.say, func() { r.judge(ctx, c) }, working...)
	return nil
}

// judge waits until each node counts again, and until all have the same value,
// which must be right.
func (r *run) judge(ctx context.Context, c *processtest.Cluster) {
	for _, one := range r.clients {
		if err := processtest.Await(ctx, processtest.HealTime, func(context.Context) error { return one.add() }); err != nil {
			c.Violate("all faults are over since %v, and node %d does not count: %v", processtest.HealTime, one.node.ID, err)
		}
	}
	all := r.total()
	most := all.acknowledged + all.unknown
	err := processtest.Await(ctx, r.patience, func(ctx context.Context) error {
		values := make([]int64, len(c.Members))
		agree := true
		for i, m := range c.Members {
			var err error
			if values[i], err = valueAt(ctx, m); err != nil {
				return fmt.Errorf("node %d: %w", m.ID, err)
			}
			if values[i] > most {
				c.Violate("node %d has the value %d, more than the %d of all increments", m.ID, values[i], most)
			}
			agree = agree && values[i] == values[0]
		}
		if !agree || values[0] < all.acknowledged {
			return fmt.Errorf("the values are %d, expected the same from %d to %d", values, all.acknowledged, most)
		}
		return nil
	})
	if err != nil {
		c.Violate("all faults are over since %v: %v", r.patience, err)
	}
}

func valueAt(ctx context.Context, m *processtest.Member) (int64, error) {
	answer, err := m.Ask(ctx, value)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(strings.TrimSpace(answer), 10, 64)
}

// tally is what clients have counted.
type tally struct {
	increments, unknowns  int   // how many
	acknowledged, unknown int64 // their sums
}

func (r *run) total() (all tally) {
	for _, c := range r.clients {
		all.increments += c.increments
		all.unknowns += c.unknowns
		all.acknowledged += c.acknowledged
		all.unknown += c.unknown
	}
	return all
}

// client counts at one node.
type client struct {
	node   *processtest.Member
	random *rand.Rand
	tally
}

// run counts until the context ends. The increment that runs then is completed.
func (c *client) run(ctx context.Context) {
	for ctx.Err() == nil {
		wait := 4 * time.Millisecond
		if c.add() != nil {
			wait = 20 * time.Millisecond // the node may be down
		} else if c.random.IntN(8) == 0 {
			c.look()
		}
		processtest.Sleep(ctx, processtest.Between(c.random, 0, wait))
	}
}

func (c *client) add() error {
	amount := 1 + c.random.Int64N(9)
	_, err := c.node.Ask(context.Background(), strconv.FormatInt(amount, 10))
	switch {
	case err == nil:
		c.increments++
		c.acknowledged += amount
	case !errors.Is(err, processtest.ErrNoEffect):
		c.increments++
		c.unknowns++
		c.unknown += amount
	}
	return err
}

// look checks that the node counts what it has acknowledged.
func (c *client) look() {
	if sum, err := valueAt(context.Background(), c.node); err == nil && sum < c.acknowledged {
		c.node.Violate("node %d has the value %d, although it has acknowledged %d", c.node.ID, sum, c.acknowledged)
	}
}

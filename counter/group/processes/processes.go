// Package processes runs a counter as three real processes under the faults of
// package processtest, for Tenet's own tests. The checks are:
//
//   - A node never loses an increment that it has acknowledged.
//   - After all faults heal, all nodes converge on one value. It is at least the
//     sum of the acknowledged increments, and at most that sum plus the
//     increments with unknown outcome.
//
// A program that calls [Evidence] must begin with processtest.Main.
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
	"github.com/tenet-go/tenet/internal/faultrun"
)

// Evidence runs a counter as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = faultrun.Config{
	Program: processtest.Register("counter", start), Nodes: 3, Ready: value, Time: 5 * time.Second, DeepTime: time.Hour,
	New: func() faultrun.Workload { return &run{} },
}

// value is the request that reads the counter. All others are increments.
const value = "value"

func start(s *processtest.Settings) (processtest.Node, error) {
	return faultrun.OnHost(s, func(h *host.Host) (faultrun.Handler, error) {
		c, err := group.Start(h, group.Config{})
		return node{c}.serve, err
	})
}

type node struct{ counter *group.Counter }

func (n node) serve(ctx context.Context, request string) (string, error) {
	if request == value {
		sum, err := n.counter.Value(ctx)
		return strconv.FormatInt(sum, 10), err
	}
	amount, err := strconv.ParseInt(request, 10, 64)
	if err == nil {
		err = n.counter.Add(ctx, amount)
	}
	if err != nil && !errors.Is(err, group.ErrUnknown) {
		err = faultrun.NoEffect(err)
	}
	return "", err
}

// run is the faultrun.Workload.
type run struct{ clients []*client }

func (r *run) Report() (string, evidence.Figures) {
	all := r.total()
	return fmt.Sprintf("%s increments on %d nodes (%d with unknown outcome): all nodes have the same value, and each increment counts once",
			digits.Grouped(all.increments), len(r.clients), all.unknowns),
		evidence.Figures{"increments": all.increments, "unknown": all.unknowns}
}

func (r *run) Run(ctx context.Context, c *faultrun.Cluster) error {
	var working []func(context.Context)
	for i, m := range c.Members {
		one := &client{node: m, random: c.Random(uint64(100 + i))}
		r.clients = append(r.clients, one)
		working = append(working, faultrun.Client(one.random, 4*time.Millisecond, one.step))
	}
	c.Exercise(ctx, func() { r.check(ctx, c) }, working...)
	return nil
}

// check waits until every node accepts increments again, and until all have the
// same, correct value.
func (r *run) check(ctx context.Context, c *faultrun.Cluster) {
	for _, one := range r.clients {
		faultrun.Expect(ctx, c.Cluster, processtest.HealTime, faultrun.Healed, func(context.Context) error { return faultrun.At(one.node, one.add()) })
	}
	all := r.total()
	most := all.acknowledged + all.unknown
	c.Expect(ctx, faultrun.Healed, func(ctx context.Context) error {
		values := make([]int64, len(c.Members))
		agree := true
		for i, m := range c.Members {
			var err error
			if values[i], err = valueAt(ctx, m); err != nil {
				return faultrun.At(m, err)
			}
			if values[i] > most {
				c.Violate("node %d has the value %d, more than the sum of all increments, %d", m.ID, values[i], most)
			}
			agree = agree && values[i] == values[0]
		}
		if !agree || values[0] < all.acknowledged {
			return fmt.Errorf("the values are %d, expected one value from %d to %d", values, all.acknowledged, most)
		}
		return nil
	})
}

func valueAt(ctx context.Context, m *processtest.Member) (int64, error) {
	answer, err := m.Ask(ctx, value)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(strings.TrimSpace(answer), 10, 64)
}

// tally counts the increments of clients.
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

// client increments the counter at one node.
type client struct {
	node   *processtest.Member
	random *rand.Rand
	tally
}

// step makes an increment, and sometimes checks that the node has lost none.
func (c *client) step() error {
	err := c.add()
	if err == nil && c.random.IntN(8) == 0 {
		if sum, err := valueAt(context.Background(), c.node); err == nil && sum < c.acknowledged {
			c.node.Violate("node %d has the value %d, although it has acknowledged %d", c.node.ID, sum, c.acknowledged)
		}
	}
	return err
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

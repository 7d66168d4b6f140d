// Package processes runs the store as it runs in production: four processes, each
// with a folder on a real disk, connected by TCP. Each key has three owners, and
// quorums are two. Meanwhile package processtest breaks what can break.
//
// Clients at all nodes read keys, and replace or delete what they have read. It is
// checked that
//
//   - a read returns each value that was acknowledged before it began, unless a
//     client has asked to replace that value;
//   - a read returns no value that an acknowledged write had replaced before it
//     began, and none that was not written;
//   - when all faults are over, all nodes read the same, and the disks have three
//     entries for each key with a value: no hint and no tombstone.
//
// Programs that call [Evidence] must begin with processtest.Main.
package processes

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
)

const (
	nodeCount, replicas, keyCount = 4, 3, 12
	// How long there are faults.
	evidenceTime     = 4 * time.Second
	evidenceTimeDeep = 10 * time.Minute
)

// Evidence runs the store as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	r := &run{program: program, time: o.Duration(evidenceTime, evidenceTimeDeep), patience: processtest.HealTime, say: o.Say}
	return r.evidence(ctx, processtest.Options{Seed: o.Seed})
}

// run is a run in progress.
type run struct {
	program string
	time    time.Duration
	// patience is how long the nodes may take to agree, without faults.
	patience time.Duration
	say      func(format string, args ...any)
	ledger   ledger
}

func (r *run) evidence(ctx context.Context, o processtest.Options) evidence.Rung {
	o.Program, o.Nodes, o.Ready = r.program, nodeCount, entriesRequest
	report, err := processtest.Run(ctx, o, r.in)
	rung := report.Rung(err)
	if rung.Outcome == evidence.NotRun {
		return rung
	}
	l := &r.ledger
	if rung.Outcome == evidence.Holds {
		rung.Result = fmt.Sprintf("%s reads and %s writes on %d nodes, %d more of unknown outcome: no value is lost or comes back, all nodes agree, no tombstone is left; %s",
			digits.Grouped(l.reads), digits.Grouped(l.writes), nodeCount, l.unknowns, rung.Result)
	}
	rung.Figures["reads"], rung.Figures["writes"], rung.Figures["unknown"] = l.reads, l.writes, l.unknowns
	return rung
}

func (r *run) in(ctx context.Context, c *processtest.Cluster) error {
	var clients []func(context.Context)
	for i, m := range c.Members {
		random := c.Random(uint64(100 + i))
		clients = append(clients, func(ctx context.Context) {
			for ctx.Err() == nil {
				_ = r.update(m, key(random.IntN(keyCount)), random) // the node may be down
				processtest.Sleep(ctx, processtest.Between(random, 0, 20*time.Millisecond))
			}
		})
	}
	c.Start(ctx)
	c.Rounds(ctx, r.time, r.say, func() { r.judge(ctx, c) }, clients...)
	return nil
}

func key(i int) string { return "key" + strconv.Itoa(i) }

// read reads a key, and checks what it gets.
func (r *run) read(m *processtest.Member, key string) (siblings, error) {
	began := r.ledger.now()
	answer, err := m.Ask(context.Background(), readRequest(key))
	if err != nil {
		return siblings{}, err
	}
	found := parseSiblings(answer)
	if err := r.ledger.check(key, began, found.values); err != nil {
		m.Violate("node %d: %v", m.ID, err)
		return siblings{}, err
	}
	return found, nil
}

// update reads a key, and then replaces or deletes its values, or adds one.
func (r *run) update(m *processtest.Member, key string, random *rand.Rand) error {
	seen, err := r.read(m, key)
	if err != nil {
		return err
	}
	choice := random.IntN(6)
	if choice == 0 {
		seen = siblings{}
	}
	w := r.ledger.begin(key, seen.values, choice < 4)
	_, err = m.Ask(context.Background(), writeRequest(key, w.value, seen.context))
	r.ledger.end(w, err == nil, errors.Is(err, processtest.ErrNoEffect))
	return err
}

// judge waits until each node takes writes again, and until all agree.
func (r *run) judge(ctx context.Context, c *processtest.Cluster) {
	random := c.Random(99)
	for i, m := range c.Members {
		if err := processtest.Await(ctx, processtest.HealTime, func(context.Context) error { return r.update(m, key(i), random) }); err != nil {
			c.Violate("all faults are over since %v, and node %d takes no write: %v", processtest.HealTime, m.ID, err)
		}
	}
	if err := processtest.Await(ctx, r.patience, func(context.Context) error { return r.agreed(c) }); err != nil {
		c.Violate("all faults are over since %v: %v", r.patience, err)
	}
}

func (r *run) agreed(c *processtest.Cluster) error {
	entries, live := 0, 0
	for _, m := range c.Members {
		answer, err := m.Ask(context.Background(), entriesRequest)
		n, malformed := strconv.Atoi(answer)
		if err := errors.Join(err, malformed); err != nil {
			return fmt.Errorf("node %d: %w", m.ID, err)
		}
		entries += n
	}
	for k := range keyCount {
		var first []string
		for i, m := range c.Members {
			found, err := r.read(m, key(k))
			switch {
			case err != nil:
				return fmt.Errorf("node %d: %w", m.ID, err)
			case i == 0:
				first = found.values
			case !slices.Equal(first, found.values):
				return fmt.Errorf("%s is %v at node 1 and %v at node %d", key(k), first, found.values, m.ID)
			}
		}
		live += min(1, len(first))
	}
	if entries != replicas*live {
		return fmt.Errorf("the nodes have %d entries, expected %d for each of %d keys with a value", entries, replicas, live)
	}
	return nil
}

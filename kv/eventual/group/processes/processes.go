// Package processes runs the eventually consistent store as four real processes
// under the faults of package processtest, for Tenet's own tests. Each key has
// three replicas, and quorums are two. Clients at all nodes read keys, and
// replace or delete what they have read. The checks are:
//
//   - A read returns every value that was acknowledged before it began, unless a
//     client has tried to replace that value.
//   - A read returns no value that an acknowledged write replaced before the
//     read began, and none that was never written.
//   - After all faults heal, all nodes read the same values, and the disks hold
//     three entries per key with a value: no hints and no tombstones.
//
// A program that calls [Evidence] must begin with processtest.Main.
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
	"github.com/tenet-go/tenet/internal/harness/faultrun"
)

const nodeCount, replicas, keyCount = 4, 3, 12

// Evidence runs the store as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = faultrun.Config{
	Program: processtest.Register("eventual", start), Nodes: nodeCount, Ready: entriesRequest, Time: 4 * time.Second, DeepTime: 10 * time.Minute,
	New: func() faultrun.Workload { return &run{} },
}

// run is the faultrun.Workload.
type run struct{ ledger ledger }

func (r *run) Report() (string, evidence.Figures) {
	l := &r.ledger
	return fmt.Sprintf("%s reads and %s writes on %d nodes (%d more with unknown outcome): no value is lost or resurrected, all nodes agree, no tombstone is left",
			digits.Grouped(l.reads), digits.Grouped(l.writes), nodeCount, l.unknowns),
		evidence.Figures{"reads": l.reads, "writes": l.writes, "unknown": l.unknowns}
}

func (r *run) Run(ctx context.Context, c *faultrun.Cluster) error {
	var clients []func(context.Context)
	for i, m := range c.Members {
		random := c.Random(uint64(100 + i))
		clients = append(clients, faultrun.Client(random, 20*time.Millisecond, func() error { return r.update(m, key(random.IntN(keyCount)), random) }))
	}
	c.Exercise(ctx, func() { r.check(ctx, c) }, clients...)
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

// check waits until every node accepts writes again, and until all agree.
func (r *run) check(ctx context.Context, c *faultrun.Cluster) {
	random := c.Random(99)
	for i, m := range c.Members {
		faultrun.Expect(ctx, c.Cluster, processtest.HealTime, faultrun.Healed, func(context.Context) error { return faultrun.At(m, r.update(m, key(i), random)) })
	}
	c.Expect(ctx, faultrun.Healed, func(context.Context) error { return r.agreed(c) })
}

func (r *run) agreed(c *faultrun.Cluster) error {
	entries, live := 0, 0
	for _, m := range c.Members {
		answer, err := m.Ask(context.Background(), entriesRequest)
		n, malformed := strconv.Atoi(answer)
		if err := errors.Join(err, malformed); err != nil {
			return faultrun.At(m, err)
		}
		entries += n
	}
	for k := range keyCount {
		var first []string
		for i, m := range c.Members {
			found, err := r.read(m, key(k))
			switch {
			case err != nil:
				return faultrun.At(m, err)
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

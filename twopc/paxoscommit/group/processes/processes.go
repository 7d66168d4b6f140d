// Package processes runs Paxos Commit as three real processes under the faults
// of package processtest, for Tenet's own tests. Each transaction is a transfer
// that adds an entry to the ledgers of two or three nodes. After all faults
// heal, the checks are:
//
//   - Each transfer is in the ledgers of all its participants, or of none.
//   - An acknowledged transfer is in the ledgers, and an aborted one is not.
//   - No lock is held, and the nodes forget all transactions.
//
// A program that calls [Evidence] must begin with processtest.Main.
package processes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/machine"
)

const nodeCount = 3

// Evidence runs Paxos Commit as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = faultrun.Config{
	Program: program, Nodes: nodeCount, Ready: ready, Time: 4 * time.Second, DeepTime: 5 * time.Minute,
	New: func() faultrun.Workload { return &run{} },
}

// participants returns the nodes at which a transfer makes an entry.
func participants(transfer int) []machine.NodeID {
	all := [][]machine.NodeID{{1, 2}, {2, 3}, {1, 3}, {1, 2, 3}}
	return all[transfer%len(all)]
}

// answer is the result that the client of a transfer got.
type answer int

const (
	unknown answer = iota
	committed
	aborted
)

// run is the faultrun.Workload.
type run struct {
	mu      sync.Mutex
	answers []answer // by the number of the transfer
}

func (r *run) Report() (string, evidence.Figures) {
	count := map[answer]int{}
	for _, a := range r.answers {
		count[a]++
	}
	return fmt.Sprintf("%s transactions committed on %d nodes, %s not applied, %d with unknown outcome: all are atomic, and no state is left",
			digits.Grouped(count[committed]), nodeCount, digits.Grouped(count[aborted]), count[unknown]),
		evidence.Figures{"committed": count[committed], "aborted": count[aborted], "unknown": count[unknown]}
}

func (r *run) Run(ctx context.Context, c *faultrun.Cluster) error {
	var clients []func(context.Context)
	for i := range 2 * nodeCount {
		clients = append(clients, faultrun.Client(c.Random(uint64(100+i)), 30*time.Millisecond, func() error { return r.transfer(c.Members[i%nodeCount]) }))
	}
	c.Exercise(ctx, func() { r.check(ctx, c) }, clients...)
	return nil
}

// transfer runs the next transfer, with m as its coordinator.
func (r *run) transfer(m *processtest.Member) error {
	r.mu.Lock()
	number := len(r.answers)
	r.answers = append(r.answers, unknown)
	r.mu.Unlock()
	_, err := m.Ask(context.Background(), strconv.Itoa(number))
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.answers[number] = committed
	} else if errors.Is(err, processtest.ErrNoEffect) {
		r.answers[number] = aborted
	}
	return err
}

// check waits until every node commits again, and until all are idle. Then the
// ledgers must agree with each other and with the results that clients got.
func (r *run) check(ctx context.Context, c *faultrun.Cluster) {
	for _, m := range c.Members {
		c.Expect(ctx, faultrun.Healed, func(context.Context) error { return faultrun.At(m, r.transfer(m)) })
	}
	var ledgers []string
	c.Expect(ctx, faultrun.Healed, func(ctx context.Context) error {
		before := ledgers
		ledgers = nil
		for _, m := range c.Members {
			entries, err := m.Ask(ctx, list)
			if err != nil {
				return faultrun.At(m, err)
			}
			ledgers = append(ledgers, entries)
		}
		if !slices.Equal(before, ledgers) { // they are not read atomically
			return errors.New("the ledgers are still changing")
		}
		return nil
	})
	if err := compare(r.answers, ledgers); err != nil && ctx.Err() == nil {
		c.Violate("%v", err)
	}
}

// compare returns what is wrong with the ledgers of the nodes 1, 2, 3.
func compare(answers []answer, ledgers []string) error {
	found := map[string][]machine.NodeID{}
	for i, entries := range ledgers {
		for entry := range strings.FieldsSeq(entries) {
			found[entry] = append(found[entry], machine.NodeID(i+1))
		}
	}
	for number, answer := range answers {
		at := found[strconv.Itoa(number)]
		delete(found, strconv.Itoa(number))
		switch {
		case at != nil && !slices.Equal(at, participants(number)):
			return fmt.Errorf("transfer %d is committed at %v, expected at %v or nowhere", number, at, participants(number))
		case at == nil && answer == committed:
			return fmt.Errorf("transfer %d was acknowledged, and is in no ledger", number)
		case at != nil && answer == aborted:
			return fmt.Errorf("transfer %d is committed, but was reported as aborted", number)
		}
	}
	if len(found) > 0 {
		return fmt.Errorf("the ledgers have entries that no client requested: %v", found)
	}
	return nil
}

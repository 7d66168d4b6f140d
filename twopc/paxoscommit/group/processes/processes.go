// Package processes runs Paxos Commit as it runs in production: three processes,
// each with a folder on a real disk, connected by TCP. Meanwhile package
// processtest breaks what can break. Each transaction is a transfer that adds an
// entry to the ledgers of two or three nodes.
//
// When all faults are over, it is checked that
//
//   - each transfer is in the ledgers of all of its participants or of none;
//   - one that was acknowledged is there, and one that was aborted is not;
//   - no lock is held, and the nodes forget all transactions.
//
// Programs that call [Evidence] must begin with processtest.Main.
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
	"github.com/tenet-go/tenet/machine"
)

const (
	nodeCount = 3
	// How long there are faults.
	evidenceTime     = 4 * time.Second
	evidenceTimeDeep = 5 * time.Minute
)

// Evidence runs Paxos Commit as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	r := &run{program: program, time: o.Duration(evidenceTime, evidenceTimeDeep), patience: processtest.HealTime, say: o.Say}
	return r.evidence(ctx, processtest.Options{Seed: o.Seed})
}

// participants returns the nodes at which a transfer makes an entry.
func participants(transfer int) []machine.NodeID {
	all := [][]machine.NodeID{{1, 2}, {2, 3}, {1, 3}, {1, 2, 3}}
	return all[transfer%len(all)]
}

// answer is what the client of a transfer was told.
type answer int

const (
	unknown answer = iota
	committed
	aborted
)

// run is a run in progress.
type run struct {
	program string
	time    time.Duration
	// patience is how long the nodes may take to finish, without faults.
	patience time.Duration
	say      func(format string, args ...any)

	mu      sync.Mutex
	answers []answer // by the number of the transfer
}

func (r *run) evidence(ctx context.Context, o processtest.Options) evidence.Rung {
	o.Program, o.Nodes, o.Ready = r.program, nodeCount, ready
	report, err := processtest.Run(ctx, o, r.in)
	rung := report.Rung(err)
	if rung.Outcome == evidence.NotRun {
		return rung
	}
	count := map[answer]int{}
	for _, a := range r.answers {
		count[a]++
	}
	if rung.Outcome == evidence.Holds {
		rung.Result = fmt.Sprintf("%s transactions committed on %d nodes, %s not applied, %d of unknown outcome: each at all of its participants or at none, and forgotten; %s",
			digits.Grouped(count[committed]), nodeCount, digits.Grouped(count[aborted]), count[unknown], rung.Result)
	}
	rung.Figures["committed"], rung.Figures["aborted"], rung.Figures["unknown"] = count[committed], count[aborted], count[unknown]
	return rung
}

func (r *run) in(ctx context.Context, c *processtest.Cluster) error {
	var clients []func(context.Context)
	for i := range 2 * nodeCount {
		m, random := c.Members[i%nodeCount], c.Random(uint64(100+i))
		clients = append(clients, func(ctx context.Context) {
			for ctx.Err() == nil {
				_ = r.transfer(m) // its answer is kept
				processtest.Sleep(ctx, processtest.Between(random, 0, 30*time.Millisecond))
			}
		})
	}
	c.Start(ctx)
	c.Rounds(ctx, r.time, r.say, func() { r.judge(ctx, c) }, clients...)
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

// judge waits until each node commits again, and until all are idle. Then the
// ledgers must agree with each other and with the answers.
func (r *run) judge(ctx context.Context, c *processtest.Cluster) {
	for _, m := range c.Members {
		if err := processtest.Await(ctx, r.patience, func(context.Context) error { return r.transfer(m) }); err != nil {
			c.Violate("all faults are over since %v, and node %d does not commit: %v", r.patience, m.ID, err)
		}
	}
	var ledgers []string
	err := processtest.Await(ctx, r.patience, func(ctx context.Context) error {
		before := ledgers
		ledgers = nil
		for _, m := range c.Members {
			entries, err := m.Ask(ctx, list)
			if err != nil {
				return fmt.Errorf("node %d: %w", m.ID, err)
			}
			ledgers = append(ledgers, entries)
		}
		if !slices.Equal(before, ledgers) { // they are not read in one moment
			return errors.New("the ledgers change")
		}
		return nil
	})
	if err != nil {
		c.Violate("all faults are over since %v: %v", r.patience, err)
	} else if err := compare(r.answers, ledgers); err != nil {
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
			return fmt.Errorf("transfer %d is committed, but its client was told that it is not", number)
		}
	}
	if len(found) > 0 {
		return fmt.Errorf("the ledgers have entries that nobody has asked for: %v", found)
	}
	return nil
}

//go:build extended

package released

// This file has the workloads of the services that decide each question once.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// decisionsLoad makes a new decision of benor in each round.
type decisionsLoad struct {
	c       *processes
	last    atomic.Uint64 // group ID
	decided sync.Map      // group IDs and their decisions
}

func newDecisionsLoad(c *processes) workload { return &decisionsLoad{c: c} }

func (l *decisionsLoad) round(ctx context.Context, _ loadClient, _ string) error {
	id := l.last.Add(1)
	// The bits of the ID are the nodes' proposals, so all combinations occur.
	proposal := func(node machine.NodeID) bool { return id>>(node-1)&1 == 1 }
	err := l.propose(ctx, id, proposal)
	if decision, ok := l.decided.Load(id); ok {
		if !slices.ContainsFunc(l.c.peers.IDs(), func(node machine.NodeID) bool { return proposal(node) == decision }) {
			l.c.Errorf("decision %d is %v, which no node has proposed", id, decision)
		}
	}
	return err
}

// propose calls all running nodes at once, because a node takes part in a decision
// only after it was called. Each must return what any node has returned before.
func (l *decisionsLoad) propose(ctx context.Context, id uint64, proposal func(machine.NodeID) bool) error {
	nodes := l.c.alive()
	errs := make([]error, len(nodes))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var calls sync.WaitGroup
	for i, node := range nodes {
		calls.Go(func() {
			var result string
			result, errs[i] = l.c.endpoint(node).post(ctx, "/propose", fmt.Sprint(id, proposal(node)))
			if errs[i] != nil {
				cancel() // the others may lack a majority
				return
			}
			decision := result == "true"
			if first, _ := l.decided.LoadOrStore(id, decision); first != decision {
				l.c.Errorf("decision %d was %v, but node %d returns %v", id, first, node, decision)
			}
		})
	}
	calls.Wait()
	return errors.Join(errs...)
}

// check proposes the opposite of each decision, which nodes that have lost their votes
// would decide.
func (l *decisionsLoad) check() string {
	count := 0
	for id, decision := range l.decided.Range {
		opposite := func(machine.NodeID) bool { return !decision.(bool) }
		l.c.await("an earlier decision", func(ctx context.Context) error { return l.propose(ctx, id.(uint64), opposite) })
		count++
	}
	return fmt.Sprintf("all nodes stand by %d decisions", count)
}

// commitLoad runs transactions with a branch at the resource of each running node.
// testdata/programs/commit.go describes the resources.
type commitLoad struct {
	c            *processes
	count        atomic.Int64
	transactions sync.Map // values and their attempts
}

type commitAttempt struct {
	resources []machine.NodeID
	outcome   string // "committed", "aborted", or "" if it is unknown
}

func newCommitLoad(c *processes) workload { return &commitLoad{c: c} }

func (l *commitLoad) round(ctx context.Context, client loadClient, value string) error {
	// A vetoed transaction is no progress, so the round goes on after it.
	if l.count.Add(1)%4 == 0 {
		result, _ := l.transact(ctx, client, value+"!") // the check covers an unknown outcome
		if result == "committed" {
			l.c.Errorf("%s! was committed despite a veto", value)
		}
	}
	result, err := l.transact(ctx, client, value)
	if err == nil && result != "committed" {
		err = errors.New(result)
	}
	return err
}

func (l *commitLoad) transact(ctx context.Context, client loadClient, value string) (string, error) {
	attempt := commitAttempt{resources: l.c.alive()}
	request := value
	for _, id := range attempt.resources {
		request += fmt.Sprint(" ", id)
	}
	result, err := client.post(ctx, "/transact", request)
	if err == nil {
		attempt.outcome, _, _ = strings.Cut(result, ":")
	}
	l.transactions.Store(value, attempt)
	return result, err
}

// check waits until no branch is prepared, and each transaction is committed at all its
// resources or at none, as its client was told.
func (l *commitLoad) check() (summary string) {
	l.c.await("the end of all transactions", func(context.Context) error {
		committedAt, err := l.readResources()
		if err != nil {
			return err
		}
		outcomes := map[string]int{}
		for value, a := range l.transactions.Range {
			attempt := a.(commitAttempt)
			found := committedAt[value.(string)]
			if attempt.outcome == "aborted" {
				require.Empty(l.c, found, "the resources that have committed %s, which was aborted", value)
			}
			mustCommit := attempt.outcome == "committed" || len(found) > 0
			if mustCommit && !slices.Equal(found, attempt.resources) {
				return fmt.Errorf("%s is committed at %v, expected %v", value, found, attempt.resources)
			}
			outcomes[attempt.outcome]++
		}
		summary = fmt.Sprintf("%d committed, %d aborted and %d unknown transactions are atomic", outcomes["committed"], outcomes["aborted"], outcomes[""])
		return nil
	})
	return summary
}

// readResources returns the resource of each committed branch, by value and in order.
func (l *commitLoad) readResources() (map[string][]machine.NodeID, error) {
	committedAt := map[string][]machine.NodeID{}
	for _, id := range l.c.peers.IDs() {
		dir := filepath.Join(l.c.dir, fmt.Sprint("resource-", id))
		for _, file := range must(os.ReadDir(dir)) {
			switch filepath.Ext(file.Name()) {
			case ".prepared":
				return nil, fmt.Errorf("resource %d has the branch %s", id, file.Name())
			case ".committed":
				value := string(must(os.ReadFile(filepath.Join(dir, file.Name()))))
				committedAt[value] = append(committedAt[value], id)
			}
		}
	}
	return committedAt, nil
}

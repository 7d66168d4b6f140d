//go:build extended

package remedies

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

var onCoordinator = service{name: "coordinator", start: startCoordinator}

const unvouchedAdvice = "start on a backup or an empty directory, and resolve the transactions that are reported as unvouched"

// The remedies for a coordinator that has lost its log.
var _ = register(
	remedy{
		name:     "a coordinator's corrupt log, and a half-committed transaction",
		advice:   []string{unvouchedAdvice},
		manual:   []quote{{"build/transactions.md", "commit it if its changes exist in its first database"}},
		on:       []service{onCoordinator},
		nodes:    1,
		cause:    func(w *world) { loseCoordinatorLog(w, &w.resources.second) },
		follow:   resolveUnvouched,
		harmless: func(w *world) { restartCoordinator(w, &w.resources.second) },
	},
	remedy{
		name:     "a coordinator's corrupt log, and a prepared transaction",
		advice:   []string{unvouchedAdvice},
		on:       []service{onCoordinator},
		nodes:    1,
		cause:    func(w *world) { loseCoordinatorLog(w, w.resources.all()...) },
		follow:   resolveUnvouched,
		harmless: func(w *world) { restartCoordinator(w, w.resources.all()...) },
	},
)

// The remedies for a resource that cannot vouch for its commit.
var _ = register(
	remedy{
		name:   "a commit that a replica has not confirmed",
		advice: []string{"wait, or check the data there and resolve it with commit"},
		on:     []service{onCoordinator},
		nodes:  1,
		cause:  func(w *world) { commitWithResult(w, coordinator.ErrCommitUnconfirmed) },
		follow: func(w *world) {
			require.Contains(w.t, w.resources.second.numbers(), w.writes)
			resolveWithCommit(w)
		},
		harmless: func(w *world) { commitWithResult(w, coordinator.ErrCommitAssumed) },
	},
	remedy{
		name:   "a branch that its resource has lost",
		advice: []string{"check and repair their data, and then resolve it with commit"},
		on:     []service{onCoordinator},
		nodes:  1,
		cause:  func(w *world) { commitWithResult(w, coordinator.ErrBranchLost) },
		follow: func(w *world) {
			damaged := &w.resources.second
			require.NotContains(w.t, damaged.numbers(), w.writes)
			damaged.begin("repair", w.writes)
			w.must(damaged.Commit(w.ctx(), "repair"))
			resolveWithCommit(w)
		},
		harmless: func(w *world) {
			restartCoordinator(w, &w.resources.second)
			listInDoubt(w)
		},
	},
)

// commitWithResult runs a transaction whose second branch always gets this result from Commit.
func commitWithResult(w *world, result error) {
	w.resources.second.setResult(w.writes+1, result)
	if err := w.tryWrite(1); !errors.Is(err, coordinator.ErrBranchLost) {
		w.must(err)
	}
	w.pass(time.Minute)
	listInDoubt(w)
}

// listInDoubt shows the operator the transactions that need attention.
func listInDoubt(w *world) []coordinator.Transaction {
	inDoubt, err := w.node(1).(coordinatorNode).InDoubt(w.ctx())
	w.must(err)
	for _, txn := range inDoubt {
		w.said.add(txn.Reason)
	}
	return inDoubt
}

func resolveWithCommit(w *world) {
	inDoubt := listInDoubt(w)
	require.Len(w.t, inDoubt, 1)
	w.must(w.node(1).(coordinatorNode).Resolve(w.ctx(), inDoubt[0].ID, true))
}

// interruptCommit crashes the coordinator while some resources do not commit a transaction.
func interruptCommit(w *world, down ...*resource) {
	for _, r := range down {
		r.setDown(true)
	}
	w.writes++
	ctx, cancel := w.rt.WithTimeout(w.ctx(), time.Second)
	defer cancel()
	_ = w.node(1).write(ctx, w.writes) // either outcome is right, if both resources have it
	w.crash(1)
	for _, r := range down {
		r.setDown(false)
	}
}

func restartCoordinator(w *world, down ...*resource) {
	interruptCommit(w, down...)
	w.start(1)
}

func loseCoordinatorLog(w *world, down ...*resource) {
	interruptCommit(w, down...)
	w.corrupt(1, "log/*.wal")
	w.failToStart(1)
}

func resolveUnvouched(w *world) {
	w.emptyDisk(1)
	w.start(1)
	w.pass(time.Minute)
	c := w.node(1).(coordinatorNode)
	inDoubt, err := c.InDoubt(w.ctx())
	w.must(err)
	require.Len(w.t, inDoubt, 1)
	require.Equal(w.t, coordinator.Unvouched, inDoubt[0].State)
	inFirst := slices.Contains(w.resources.first.numbers(), w.writes)
	w.must(c.Resolve(w.ctx(), inDoubt[0].ID, inFirst))
}

type coordinatorNode struct {
	*coordinator.Coordinator
	resources *resources
}

func startCoordinator(ctx context.Context, w *world, c replicated.Config) (node, error) {
	n, err := coordinator.Open(ctx, coordinator.Config{
		Name: "remedies", Dir: c.Dir, Folder: c.Folder, Logger: c.Logger,
		Resources: map[string]coordinator.Resource{"0": &w.resources.first, "1": &w.resources.second},
	})
	return coordinatorNode{n, &w.resources}, err
}

func (c coordinatorNode) problems(ctx context.Context) []string { return c.Health(ctx).Problems }
func (c coordinatorNode) read(context.Context) ([]int, error)   { return c.resources.read() }

func (c coordinatorNode) write(ctx context.Context, n int) error {
	return c.Run(ctx, func(_ context.Context, tx *coordinator.Tx) error {
		for i, r := range c.resources.all() {
			branch, err := tx.Branch(fmt.Sprint(i))
			if err != nil {
				return err
			}
			r.begin(branch, n)
		}
		return nil
	})
}

// resources are the two databases of a transaction.
type resources struct{ first, second resource }

func (r *resources) all() []*resource { return []*resource{&r.first, &r.second} }

// read fails unless every transaction has ended in the same way in both.
func (r *resources) read() ([]int, error) {
	first, second := r.first.numbers(), r.second.numbers()
	if !slices.Equal(first, second) {
		return nil, fmt.Errorf("one resource has %v, and the other %v", first, second)
	}
	return first, r.idle(context.Background())
}

func (r *resources) idle(ctx context.Context) error {
	for _, one := range r.all() {
		if open, _ := one.Recover(ctx); len(open) > 0 { // it never fails
			return fmt.Errorf("the branches %q are open", open)
		}
	}
	return nil
}

// A resource is a set of numbers. A branch adds one, and is prepared from its beginning.
type resource struct {
	mu        sync.Mutex
	open      map[string]int
	committed []int
	// down makes commits fail.
	down bool
	// Each Commit of the branch that adds the number odd returns result. With
	// ErrBranchLost, it adds nothing.
	odd       int
	oddBranch string
	result    error
}

func (r *resource) setResult(n int, result error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.odd = n
	r.result = result
}

func (r *resource) begin(branch string, n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open == nil {
		r.open = map[string]int{}
	}
	r.open[branch] = n
	if n == r.odd && r.oddBranch == "" {
		r.oddBranch = branch
	}
}

func (r *resource) setDown(down bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.down = down
}

func (r *resource) numbers() []int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Compact(slices.Sorted(slices.Values(r.committed)))
}

func (*resource) Prepare(context.Context, string) error { return nil }

func (r *resource) Commit(_ context.Context, branch string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.down {
		return errors.New("the resource is down")
	}
	var result error
	if branch == r.oddBranch {
		result = r.result
	}
	if n, open := r.open[branch]; open && !errors.Is(result, coordinator.ErrBranchLost) {
		r.committed = append(r.committed, n)
	}
	delete(r.open, branch)
	return result
}

func (r *resource) Abort(_ context.Context, branch string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.open, branch)
	return nil
}

func (r *resource) Recover(context.Context) ([]string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Sorted(maps.Keys(r.open)), nil
}

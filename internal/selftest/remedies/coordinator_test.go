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

// interruptCommit crashes the coordinator while some resources do not commit a transaction.
func interruptCommit(w *world, down ...*resource) {
	for _, r := range down {
		r.setDown(true)
	}
	w.writes++
	ctx, cancel := context.WithTimeout(w.ctx(), time.Second)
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
}

func (r *resource) begin(branch string, n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open == nil {
		r.open = map[string]int{}
	}
	r.open[branch] = n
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
	if n, open := r.open[branch]; open {
		r.committed = append(r.committed, n)
	}
	delete(r.open, branch)
	return nil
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

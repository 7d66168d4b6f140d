package coordinator

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/operator"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

type workload struct {
	*service.Run
	txns     map[string]*transaction
	branches map[string]*branch
	open     map[string]bool          // the branches that are prepared, or will be
	former   map[string]formerPrimary // by database
	restores int
	// outage is until when later branches of faulty transactions cannot finish. It
	// follows the first backup, so that a restore loses decisions that still matter.
	outage time.Duration
}

func newWorkload(r *service.Run) *workload {
	return &workload{
		Run: r, txns: map[string]*transaction{}, branches: map[string]*branch{},
		open: map[string]bool{}, former: map[string]formerPrimary{},
	}
}

func (w *workload) hooks() *service.Workload {
	o := operator.Operator{Run: w.Run, BeforeBackup: w.beforeBackup}
	probe := service.Probe{Name: "Run", Needs: o.Needs, Call: func(ctx context.Context, c *service.Client) error {
		return w.transact(ctx, c, plan{Databases: databases[:2]})
	}}
	return o.Complete(&service.Workload{
		Operate: w.operate, Attend: w.attend, Observe: w.observe, Check: w.check,
		Probes: func() []service.Probe { return []service.Probe{probe} },
	})
}

// A restore rewinds the log, but not the databases, so it excuses no result.
func (w *workload) beforeBackup() func(uint64) {
	if w.outage == 0 {
		w.outage = w.Elapsed() + 10*time.Second
	}
	return w.rewind
}

func (w *workload) rewind(uint64) { w.restores++ }

func (w *workload) oneIn(n int) bool { return w.Rand().IntN(n) == 0 }

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	p := plan{Faulty: !w.oneIn(3), Fail: w.oneIn(12), EmptyFirst: w.oneIn(4)}
	for _, i := range w.Rand().Perm(len(databases))[w.Rand().IntN(len(databases)):] {
		p.Databases = append(p.Databases, databases[i])
	}
	return w.transact(ctx, c, p)
}

func (w *workload) transact(ctx context.Context, c *service.Client, p plan) error {
	id, err := run.Call(ctx, c, p)
	switch t, notApplied := w.txns[id], w.NotApplied("Run", err); {
	case t == nil && !notApplied:
		w.Failf(service.APIContract, "Run at %s returns %v without a transaction", c.Name, err)
	case t == nil:
	case err == nil:
		w.learn(t, committed, c.Name)
	case notApplied:
		w.learn(t, aborted, c.Name)
	}
	return err
}

var inDoubt = service.NewOp("coordinator.InDoubt", func(ctx context.Context, n *node, _ service.None) ([]coordinator.Transaction, error) {
	return n.InDoubt(ctx)
})

type resolution struct {
	ID     string
	Commit bool
}

var resolve = service.NewOp("coordinator.Resolve", func(ctx context.Context, n *node, r resolution) (service.None, error) {
	return service.None{}, n.Resolve(ctx, r.ID, r.Commit)
})

// attend is an operator who resolves only transactions from before a restore,
// and those that have lost a branch.
func (w *workload) attend(c *service.Client) {
	for ; c.Stopping.Err() == nil; c.Linger(c.Stopping, 5*time.Second) {
		if w.restores == 0 && !w.hasLosses() {
			continue
		}
		list, _ := inDoubt.Call(c.Stopping, c, service.None{}) // check notices lasting errors
		for _, found := range list {
			if t := w.txns[found.ID]; found.State == coordinator.Unvouched && t.restores < w.restores {
				_, _ = resolve.Call(c.Stopping, c, resolution{t.id, t.outcome == committed})
			}
		}
		w.dismiss(c.Stopping, c, list)
	}
}

func (w *workload) hasLosses() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(w.txns)), func(t *transaction) bool { return t.lost })
}

// dismiss ends the reports of lost branches.
func (w *workload) dismiss(ctx context.Context, c *service.Client, list []coordinator.Transaction) {
	for _, found := range list {
		if found.State != coordinator.Damaged {
			continue
		}
		t := w.txns[found.ID]
		if !t.lost {
			w.Failf(atomicity, "%s is reported as damaged, but has lost no branch", t.id)
		}
		t.reported = true
		_, _ = resolve.Call(ctx, c, resolution{t.id, true}) // the next list has it again
	}
}

// unreported returns an error for a lost branch that no operator has seen. A
// restore may have discarded the report.
func (w *workload) unreported() error {
	for _, id := range slices.Sorted(maps.Keys(w.txns)) {
		if t := w.txns[id]; t.lost && !t.reported && t.restores == w.restores {
			return fmt.Errorf("%s has lost a branch, and is not reported", id)
		}
	}
	return nil
}

func (w *workload) check() {
	w.Eventually(func() error {
		if len(w.open) > 0 {
			return fmt.Errorf("these branches are still prepared: %v", slices.Sorted(maps.Keys(w.open)))
		}
		err := w.Everywhere(func(ctx context.Context, c *service.Client) error {
			list, err := inDoubt.Call(ctx, c, service.None{})
			if len(list) > 0 {
				w.dismiss(ctx, c, list)
				return fmt.Errorf("these transactions are in doubt: %v", list)
			}
			return err
		})
		return cmp.Or(err, w.unreported())
	})
}

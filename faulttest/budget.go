package faulttest

import (
	"context"
	"flag"
	"sync"
	"sync/atomic"
	"time"
)

// defaultFailover limits one wait for a reaction if Options.Failover is not set.
const defaultFailover = 30 * time.Second

// budget limits the sum of the waits under the default Failover. A system without
// failover uses up every wait, so its test would otherwise run into its deadline.
type budget struct {
	total time.Duration
	spent atomic.Int64
}

// newBudget leaves three quarters of the available time to the rest of the test.
func newBudget(available time.Duration) *budget { return &budget{total: available / 4} }

func (b *budget) left() time.Duration { return max(0, b.total-time.Duration(b.spent.Load())) }

// binaryBudget is shared by all runs, because the -timeout of go test covers the
// whole test binary. It is nil if there is no such timeout.
var binaryBudget = sync.OnceValue(func() *budget {
	f := flag.Lookup("test.timeout")
	if f == nil {
		return nil
	}
	timeout, err := time.ParseDuration(f.Value.String())
	if err != nil || timeout <= 0 {
		return nil
	}
	return newBudget(timeout)
})

// budgetsOf returns a budget for each deadline of a run.
func budgetsOf(ctx context.Context) (budgets []*budget) {
	if b := binaryBudget(); b != nil {
		budgets = append(budgets, b)
	}
	if deadline, ok := ctx.Deadline(); ok {
		budgets = append(budgets, newBudget(time.Until(deadline)))
	}
	return budgets
}

// waitLimit returns how long the next fault may wait for a reaction.
func (r *run) waitLimit() time.Duration {
	limit := r.Failover
	for _, b := range r.budgets {
		limit = min(limit, b.left())
	}
	return limit
}

func (r *run) spend(waited time.Duration) {
	for _, b := range r.budgets {
		b.spent.Add(int64(waited))
	}
}

package choose

import (
	"math"
	"slices"
	"time"
)

const (
	// maxAttempts limits the backends that one request tries.
	maxAttempts = 10
	// retryCost is what a retry without success takes from the budget. Each
	// request adds Config.RetryPercent.
	retryCost = 100
	// fullBudget is the budget of a new table, and the most that it can save.
	fullBudget = 100 * retryCost
)

// Retry chooses another backend for a request that has tried the given
// addresses. The caller decides whether the request is safe to send again. Each
// attempt has a ticket of its own, which must be passed to Done.
//
// The ticket has no backend if the request has tried 10 backends or all that
// are up, or if the budget is spent (see Config.RetryPercent). It never has one
// under Rendezvous and Maglev, whose keys must stay on their backends.
//
// Retry takes linear time, and is the same for all other policies.
func (t *Table) Retry(now time.Duration, tried []string) Ticket {
	i, found := t.retryPlace(now, tried)
	if !found {
		return Ticket{}
	}
	m := &t.members[i]
	m.open++
	if m.share > 0 {
		t.open++
	}
	t.rebid(i)
	return Ticket{Backend: m.backend, place: i, admission: m.admission, began: now, isRetry: true}
}

// CanRetry reports whether Retry would find a backend, and takes no ticket.
func (t *Table) CanRetry(now time.Duration, tried []string) bool {
	_, found := t.retryPlace(now, tried)
	return found
}

func (t *Table) retryPlace(now time.Duration, tried []string) (place int, found bool) {
	t.Advance(now)
	if !t.mayRetry() || len(tried) >= maxAttempts {
		return 0, false
	}
	return t.substitute(tried)
}

func (t *Table) mayRetry() bool {
	if t.config.Policy == Rendezvous || t.config.Policy == Maglev {
		return false
	}
	return t.config.RetryPercent > 0 && t.budget >= retryCost
}

// earnRetries adds the part of one request to the budget.
func (t *Table) earnRetries() {
	if t.budget < fullBudget {
		t.budget = min(t.budget+int64(t.config.RetryPercent), fullBudget)
	}
}

// chargeRetry takes a retry from the budget, unless it has succeeded: any number
// of requests may move from a stopped backend to one that serves them. Retries
// that were in flight together can leave a debt, which later requests repay.
func (t *Table) chargeRetry(outcome Outcome) {
	if outcome != Succeeded {
		t.budget -= retryCost
	}
}

// substitute returns the best backend that is not among the tried ones.
func (t *Table) substitute(tried []string) (place int, found bool) {
	if len(t.serving) == 0 {
		return 0, false
	}
	allAreDown := t.members[t.serving[0]].down
	bestClass, bestCost := math.MaxInt, math.Inf(1)
	first := below(t.draw(), len(t.listed)) // so that equal backends share the retries
	for k := range t.listed {
		i := t.listed[(first+k)%len(t.listed)]
		m := &t.members[i]
		if m.down && !allAreDown || slices.Contains(tried, m.backend.Address) {
			continue
		}
		class := t.retryClass(m)
		cost := float64(m.open+1) * m.price
		if class < bestClass || class == bestClass && cost < bestCost {
			place, found = i, true
			bestClass, bestCost = class, cost
		}
	}
	return place, found
}

// retryClass orders the backends for a retry. The lowest class is tried first.
func (t *Table) retryClass(m *member) int {
	switch {
	case m.ejected:
		// In a rolling restart, it may be back when the next backend stops.
		return 3
	case t.isSuspect(m):
		return 2
	case m.share < 1: // in a slow start, or in another zone
		return 1
	}
	return 0
}

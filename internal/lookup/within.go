package lookup

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Within calls try with a context that ends after timeout, and returns its error.
// If try runs out of time and a lookup has taken half of that or more, Within
// waits for the lookup, and calls try once more. So try must be safe to repeat.
// ctx limits all of this.
func Within(ctx context.Context, rt *sched.Scheduler, timeout time.Duration, try func(context.Context) error) error {
	call := func(ctx context.Context, timeout time.Duration) error {
		ctx, cancel := rt.WithTimeout(ctx, timeout)
		defer cancel()
		return try(ctx)
	}
	if rt.Simulated() { // a simulation has no resolver to wait for
		return call(ctx, timeout)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	a := &attempt{outer: attemptOf(ctx), queries: map[string]*query{}}
	ctx = Keep(context.WithValue(ctx, attemptKey{}, a), ctx)
	began := time.Now()
	err := call(ctx, timeout)
	if err == nil || ctx.Err() != nil {
		return err
	}

	queries, waited := a.lookups()
	if len(queries) == 0 && isLookupTimeout(err) {
		// The user's own network has looked the name up. It can only be given more time.
		return call(ctx, Timeout+timeout)
	}
	if time.Since(began) < timeout || waited < timeout/2 {
		return err // the lookups are not to blame
	}
	for _, q := range queries {
		select {
		case <-q.done:
		case <-ctx.Done():
			return err
		}
	}
	return call(ctx, timeout) // which reports a lookup that has failed
}

func isLookupTimeout(err error) bool {
	var dns *net.DNSError
	return errors.As(err, &dns) && dns.IsTimeout
}

// Half returns a context that ends halfway to the deadline of ctx, if there is
// one, but not before least. It is for a caller that can go on without the
// responses, and must have time left for that if no name server responds.
func Half(ctx context.Context, rt *sched.Scheduler, least time.Duration) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return rt.WithTimeout(ctx, max(rt.Until(deadline)/2, least))
}

// An attempt records the lookups of one call of Within. Its methods accept nil.
type attempt struct {
	// outer is that of an enclosing call, or nil.
	outer *attempt

	mu      sync.Mutex
	queries map[string]*query
	// waited is the longest wait for one of the queries.
	waited time.Duration
}

type attemptKey struct{}

func attemptOf(ctx context.Context) *attempt {
	a, _ := ctx.Value(attemptKey{}).(*attempt)
	return a
}

// finished returns the attempt's query for a name if that has a result, or nil.
// A repeated attempt must not wait for a second lookup, even after a failure.
func (a *attempt) finished(name string) *query {
	if a == nil {
		return nil
	}
	a.mu.Lock()
	q := a.queries[name]
	a.mu.Unlock()
	if q == nil {
		return a.outer.finished(name)
	}
	select {
	case <-q.done:
		return q
	default:
		return nil
	}
}

// record notes a wait for a query that has just ended.
func (a *attempt) record(q *query, began time.Time) {
	if a == nil {
		return
	}
	a.outer.record(q, began)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.queries[q.name] = q
	a.waited = max(a.waited, time.Since(began))
}

func (a *attempt) lookups() (_ []*query, waited time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Collect(maps.Values(a.queries)), a.waited
}

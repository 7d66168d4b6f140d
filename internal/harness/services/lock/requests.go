package lock

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
)

// The properties that several checks name.
const (
	mutualExclusion = "mutual exclusion"
	tokensGrow      = "fencing tokens grow"
	grantedIfFree   = "a lock is granted if it is free"
)

// request is a call that asks for a lock.
type request struct {
	order
	grant
	by *service.Client
	// index is the log index at which the service has accepted it, or 0.
	index uint64
	// released is when its release has succeeded, by workload.clock, or 0.
	released int
	// givenUp says that its release has begun.
	givenUp bool
	// refusal is the error that says that it was not applied.
	refusal error
	// lost says that the cluster that it was sent to was replaced by a backup.
	lost bool
}

func (q *request) String() string {
	return fmt.Sprintf("request %d of %s for %.20q", q.ID, q.by.Name, q.Name)
}

// valid reports whether its holder is known to rely on the lock at this moment.
func (q *request) valid() bool { return !q.lost && q.ctx != nil && q.ctx.Err() == nil }

func (q *request) shared() bool { return q.Limit == lock.Unlimited }

// excludes reports whether two grants of one lock must not overlap.
func (q *request) excludes(other *request) bool {
	if q.shared() || other.shared() {
		return q.shared() != other.shared()
	}
	return q.Limit <= 1 || other.Limit <= 1 || q.Permit == other.Permit
}

// is reports whether Who describes the request's grant.
func (q *request) is(h lock.Holder) bool {
	return h.Note == q.Note && h.Grant == lock.Grant{Token: q.Token, Permit: uint64(q.Permit)}
}

// acquire requests a lock, and compares the grant with all earlier ones.
func (w *workload) acquire(ctx context.Context, c *service.Client, r client.Request, owner owner) (*request, error) {
	q := &request{order: order{Request: r, ID: len(w.requests), Owner: owner}, by: c}
	if c.Local == nil {
		q.AtMost = time.Second
	}
	if w.requests = append(w.requests, q); q.Note != "" {
		w.noted[q.Note] = q
	}
	earlier := w.grants[q.Name]
	granted, err := acquire.Call(ctx, c, q.order)
	w.Logf("%v, limit %d, try %t: token %d, %v", q, q.Limit, q.Try, granted.Token, err)
	if err != nil {
		w.checkFailure(q, err)
		return nil, err
	}
	if q.grant = granted; q.valid() {
		earlier = w.grants[q.Name]
	}
	w.checkGrant(q, earlier)
	w.grants[q.Name] = append(w.grants[q.Name], q)
	return q, nil
}

func (w *workload) checkFailure(q *request, err error) {
	busy := errors.Is(err, client.ErrBusy)
	if busy && !q.Try {
		w.Failf(service.APIContract, "%v may wait, but returns: %v", q, err)
	}
	if busy || errors.Is(err, machine.ErrNotApplied) && w.NotApplied(q.String(), err) {
		q.refusal = err
		w.checkRefusal(q)
	}
}

func (w *workload) checkRefusal(q *request) {
	if q.refusal != nil && q.index != 0 {
		w.Failf(service.NotAppliedIsTrue, "%v is accepted at index %d, but returns: %v", q, q.index, q.refusal)
	}
}

func (w *workload) checkGrant(q *request, earlier []*request) {
	if q.Token == 0 || q.ContextToken != q.Token {
		w.Failf(service.APIContract, "%v has the token %d, and its context has %d", q, q.Token, q.ContextToken)
	}
	if uint64(q.Permit) >= max(q.Limit, 1) {
		w.Failf(mutualExclusion, "%v gets permit %d of %d", q, q.Permit, q.Limit)
	}
	for _, other := range earlier {
		switch {
		case !q.excludes(other):
		case other.valid():
			w.Failf(mutualExclusion, "%v is granted, but the context of %v has not ended", q, other)
		case q.Token <= other.Token:
			w.Failf(tokensGrow, "%v gets the token %d, after %v had %d", q, q.Token, other, other.Token)
		case q.index != 0 && q.index < other.index && !other.lost:
			w.Failf("locks are granted in order", "%v, from index %d, is granted after %v, from index %d", q, q.index, other, other.index)
		}
	}
}

// confirm returns nil if a holder still relies on its lock. Then it must have no
// successor. This is how mutual exclusion shows among real processes.
func (w *workload) confirm(ctx context.Context, q *request) error {
	others := w.grants[q.Name]
	if _, err := confirm.Call(ctx, q.by, q.ID); err != nil {
		return err
	}
	for _, other := range others {
		if other != q && q.excludes(other) && other.Token >= q.Token {
			w.Failf(mutualExclusion, "%v still holds the token %d, after %v has had %d", q, q.Token, other, other.Token)
		}
	}
	return nil
}

func (w *workload) release(ctx context.Context, q *request) error {
	q.givenUp = true
	after, err := release.Call(ctx, q.by, q.ID)
	documented := err == nil || (ended(err) || errors.Is(err, machine.ErrUnknown)) && !errors.Is(err, machine.ErrNotApplied)
	if !documented && !errors.Is(err, service.ErrNoResponse) || after != (ending{}) {
		w.Failf(service.APIContract, "the release of %v returns %v, and leaves it %+v", q, err, after)
	}
	if err == nil && q.by.Stopping.Err() == nil { // otherwise Shutdown may have closed its client first
		w.clock++
		q.released = w.clock
	}
	return err
}

func (w *workload) who(ctx context.Context, c *service.Client, name string) (lock.Holding, error) {
	check := w.holdersCheck(name)
	found, err := who.Call(ctx, c, name)
	if err == nil {
		check(found)
	}
	return found, err
}

// holdersCheck returns the check of a call that begins now. Its result must list each
// client that holds the lock throughout the call, and none that had released it.
func (w *workload) holdersCheck(name string) func(lock.Holding) {
	earlier, begun := w.grants[name], w.clock
	return func(found lock.Holding) {
		for _, q := range earlier {
			listed := slices.ContainsFunc(found.Holders, q.is)
			if !listed && q.valid() {
				w.Failf(service.Linearizability, "%v holds the token %d, but Who returns: %.200v", q, q.Token, found)
			}
			unique := q.Note != "" || !q.shared()
			if listed && unique && !q.lost && q.released != 0 && q.released <= begun {
				w.Failf(service.Linearizability, "%v was released, but Who returns: %.200v", q, found)
			}
		}
	}
}

package paxoscommit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/twopc"
)

// check waits until the serving nodes are idle. Each of them must then have its part
// of each committed transaction.
func (w *workload) check() {
	w.Eventually(w.idle)
	for _, b := range w.servingBranches() {
		if applied := b.state == ended || b.state == forgotten; b.txn.outcome == committed && (b.acknowledged && !applied || b.failed && applied) {
			w.Failf(atomicity, "%v is committed for %s, but %v is %s (Enlist has succeeded: %t)", b.txn.id, b.txn.witness, b, b.state, b.acknowledged)
		}
	}
}

func (w *workload) servingBranches() []*branch {
	serving := w.Serving()
	return slices.DeleteFunc(slices.Clone(w.branches), func(b *branch) bool { return !slices.Contains(serving, b.at) })
}

func (w *workload) idle() error {
	for _, b := range w.servingBranches() {
		if err := w.unfinished(b); err != nil {
			return err
		}
	}
	return w.Everywhere(func(ctx context.Context, c *service.Client) error {
		count, err := kept.Call(ctx, c, service.None{})
		if count > 0 && len(w.Serving()) == len(w.Members()) { // some are kept for a node that is down
			return fmt.Errorf("%d transactions, branches, ballots or sets of votes are kept", count)
		}
		return err
	})
}

// finish checks what holds only without faults. A broken connection may still lose a
// message, so each check is repeated until it passes.
func (w *workload) finish() {
	members := w.Members()
	for _, check := range []func(context.Context, *service.Client, *transaction) error{w.slowCommit, w.promptAbort, w.forcedAbort, w.expiry} {
		at := members[w.Rand().IntN(len(members))]
		w.Eventually(func() error {
			return w.In(w.Client(at), 3*w.timeout(), func(ctx context.Context, c *service.Client) error {
				t, err := w.stage(ctx, c, w.pair(c), "")
				if err != nil {
					return err
				}
				return check(ctx, c, t)
			})
		})
	}
	w.check()
	if w.Setting("manager") == "database" {
		w.checkOrphans()
	}
}

// slowCommit checks that a transaction does not expire early, and that its coordinator
// remembers the outcome for longer than the acceptors.
func (w *workload) slowCommit(ctx context.Context, c *service.Client, t *transaction) error {
	c.Sleep(w.timeout() * 2 / 3)
	if count, err := kept.Call(ctx, c, service.None{}); count < 2 {
		return errors.Join(fmt.Errorf("%s has a transaction and a branch, but keeps %d", c.Name, count), err)
	}
	if err := w.commit(ctx, c, t); err != nil {
		return err
	}
	return errors.Join(w.endsWithin(c, t, w.timeout()/2), w.resolve(ctx, c, t))
}

// promptAbort checks that Abort does not leave the branches to their timeouts.
func (w *workload) promptAbort(ctx context.Context, c *service.Client, t *transaction) error {
	return errors.Join(w.abort(ctx, c, t), w.endsWithin(c, t, w.timeout()/4))
}

// forcedAbort checks that Resolve aborts a transaction before its Commit.
func (w *workload) forcedAbort(ctx context.Context, c *service.Client, t *transaction) error {
	for _, err := range []error{w.resolve(ctx, c, t), w.commit(ctx, c, t)} {
		if !errors.Is(err, twopc.ErrAborted) {
			return errors.Join(fmt.Errorf("%v is not aborted by Resolve", t.id), err)
		}
	}
	return w.endsWithin(c, t, w.timeout()/4)
}

// expiry checks that the branches of an abandoned transaction end on time.
func (w *workload) expiry(_ context.Context, c *service.Client, t *transaction) error {
	return w.endsWithin(c, t, w.timeout()*3/2)
}

func (w *workload) endsWithin(c *service.Client, t *transaction, bound time.Duration) error {
	c.Sleep(bound)
	for _, b := range t.branches {
		if b.state == open {
			return fmt.Errorf("%v is still open after %v", b, bound)
		}
	}
	return nil
}

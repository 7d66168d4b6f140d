package coordinator

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/twopc"
)

// The results of a call of Run that ends during each step.
var (
	errPreparing  = aborted(errors.New("not all branches were prepared in time"))
	errLogging    = outcome.Unknown(errors.New("the log has not confirmed the commit record"))
	errCommitting = outcome.Unknown(errors.New("the first branch has not confirmed its commit"))
)

// drive runs both phases. It returns when all branches are finished, or left to
// recovery. ctx is that of Run. See spec/twopc/Recovery.tla for the order.
func (tx *Tx) drive(ctx context.Context, failure error) {
	tx.leaders = 1
	if failure != nil || len(tx.branches) == 0 {
		tx.in.abandon(tx.txn)
		if failure == nil {
			tx.setResult(nil)
		}
		tx.abort()
		return
	}
	failure = tx.prepareAll(ctx)
	if !tx.beginDecision(ctx) {
		tx.in.abandon(tx.txn)
		tx.abort()
		return
	}
	commit, seq := tx.in.decide(tx)
	if commit == nil {
		tx.setResult(aborted(failure))
		tx.abort()
		return
	}
	err := tx.c.log.wait(tx.c.life, commit)
	if err == nil {
		tx.in.persisted(seq)
		tx.commit()
		return
	}
	tx.c.fenced(tx.in.id)
	if errors.Is(err, errRejected) {
		tx.setResult(aborted(errors.New("another node has taken over this node's transactions")))
		tx.abort()
	}
}

func (tx *Tx) setResult(err error) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.result = err
}

// beginDecision reports false if Run may already have reported an abort.
func (tx *Tx) beginDecision(ctx context.Context) bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if ctx.Err() != nil {
		return false
	}
	tx.result = errLogging
	return true
}

// prepareAll prepares the leaders one at a time, and then the others.
func (tx *Tx) prepareAll(ctx context.Context) error {
	if err := tx.appointDeputy(ctx); err != nil {
		return err
	}
	for i := range tx.leaders {
		if err := tx.prepare(ctx, tx.branches[i:i+1]); err != nil {
			return err
		}
	}
	return tx.prepare(ctx, tx.branches[tx.leaders:])
}

// prepare collects votes, and returns the reason for a no.
func (tx *Tx) prepare(ctx context.Context, branches []*branch) error {
	errs := make([]error, len(branches))
	parallel(tx.c.rt, branches, func(i int, b *branch) {
		if err := b.Prepare(ctx, b.id); err != nil {
			errs[i] = fmt.Errorf("prepare at resource %q: %w", b.name, err)
			return
		}
		b.vote = twopc.Yes
	})
	return cmp.Or(errs...)
}

// commit commits the leaders before any other branch, and before Run reports
// success. Until then, recovery from an old copy of the log may abort the
// transaction.
func (tx *Tx) commit() {
	tx.setResult(errCommitting)
	leaders := tx.branches[:tx.leaders]
	for _, b := range leaders {
		if !tx.finish(tx.c.life, b, tx.committer(b), func(err error) { tx.leaderAttempted(b, err) }) {
			return
		}
	}
	tx.setResult(nil)
	for _, b := range leaders {
		tx.attempted(nil)
		tx.in.acknowledge(tx, b)
	}
	parallel(tx.c.rt, tx.branches[tx.leaders:], func(_ int, b *branch) {
		if tx.finish(tx.c.life, b, tx.committer(b), tx.attempted) {
			tx.in.acknowledge(tx, b)
		}
	})
}

// leaderAttempted lets Run name the error that it has been waiting on.
func (tx *Tx) leaderAttempted(b *branch, err error) {
	if err == nil {
		return
	}
	if errors.Is(err, ErrAborted) {
		err = errors.New(err.Error()) // it is about a transaction of the resource, and invites a retry of this one
	}
	tx.setResult(outcome.Unknown(fmt.Errorf("commit at resource %q, which is being retried: %w", b.name, err)))
}

// committer returns the call that commits a branch. No retry brings a lost
// branch back, so that one is finished as soon as the log has its note.
func (tx *Tx) committer(b *branch) func(context.Context, string) error {
	return func(ctx context.Context, id string) error {
		failure := b.Commit(ctx, id)
		if !errors.Is(failure, ErrBranchLost) {
			return failure
		}
		if tx.c.isExplainedByTakeover(id, failure) {
			return tx.c.Err()
		}
		err := tx.c.recordLoss(b.name, id, failure)
		tx.mu.Lock()
		defer tx.mu.Unlock()
		tx.loss = fmt.Errorf("resource %q: %w", b.name, failure)
		return err
	}
}

// abort aborts all branches. If others may be prepared, a leader is the
// evidence that they can be aborted, so an abort record must replace it.
func (tx *Tx) abort() {
	parallel(tx.c.rt, tx.branches, func(i int, b *branch) {
		isEvidence := i < tx.leaders && b.vote == twopc.Yes && len(tx.branches) > 1
		if isEvidence && tx.c.log.write(tx.c.life, tx.record(kindAbort)) != nil {
			return
		}
		// Even a stopped coordinator makes one attempt: recovery cannot find a
		// branch that is not prepared.
		tx.finish(context.Background(), b, b.Abort, tx.attempted)
	})
}

// finish retries a commit or abort until it succeeds or the coordinator stops. ctx
// is for the first attempt, whose result it passes to attempted.
func (tx *Tx) finish(ctx context.Context, b *branch, call func(context.Context, string) error, attempted func(error)) bool {
	c := tx.c
	attempt := func(ctx context.Context) error {
		ctx, cancel := c.rt.WithTimeout(ctx, c.config.attemptTimeout())
		defer cancel()
		err := call(ctx, b.id)
		c.setFailure(b, err)
		return err
	}
	err := attempt(ctx)
	if err != nil {
		if c.retrying[b.index].Add(1) == 1 && c.Err() == nil {
			c.config.Logger.Warn("coordinator: cannot finish a branch; retrying", "resource", b.name, "branch", b.id, "error", err)
		}
		defer c.retrying[b.index].Add(-1)
	}
	attempted(err)
	for pause := minRetry; err != nil && sleep(c.life, c.rt, pause/2+c.rt.Jitter(pause/2)); pause = min(2*pause, maxRetry) {
		err = attempt(c.life)
	}
	return err == nil
}

// setFailure keeps the result of an attempt to finish a branch, for Health.
func (c *Coordinator) setFailure(b *branch, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		delete(c.failures, b.id)
		return
	}
	c.failures[b.id] = fmt.Errorf("retrying at resource %q: %w", b.name, err)
}

// attempted lets Run return once each branch has had an attempt.
func (tx *Tx) attempted(error) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.attempts++; tx.attempts == len(tx.branches) {
		signal(tx.settled)
	}
}

func (tx *Tx) record(k kind) record {
	r := record{kind: k, id: tx.id, resources: make([]string, len(tx.branches))}
	for i, b := range tx.branches {
		r.resources[i] = b.name
	}
	return r
}

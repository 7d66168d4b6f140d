package coordinator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

const recoveryWorkers = 8

// hungResources has the errors of the resources that have timed out in a round of
// recovery. They get no more calls in it, or each would delay all other branches.
type hungResources = sync.Map

// A plan has the calls that finish a transaction.
type plan struct {
	commit bool
	calls  []call
	order  decision.Order // of the calls
	// isWholeRecord means that the calls are those of a commit record, and that all of
	// its resources were scanned.
	isWholeRecord bool
}

// A call commits or aborts a branch.
type call struct {
	branch, resource string
	receipt          string // from the log, or ""
	// isSkipped means that the call counts as a success, and isImpossible that it
	// cannot succeed in this round. Neither is made.
	isSkipped, isImpossible bool
}

// plan returns the calls for the prepared branches of a transaction.
func (s *survey) plan(txn string, commit bool) plan {
	if commit && s.ledger.decisions[txn].kind == kindCommit {
		return s.planOfRecord(txn)
	}
	listed := sortedKeys(s.prepared[txn])
	var leaders []string
	for _, leads := range []func(string) bool{isFirst, s.isDeputy} {
		if i := slices.IndexFunc(listed, leads); commit && i >= 0 {
			leaders = append(leaders, listed[i])
			listed = slices.Delete(listed, i, i+1)
		}
	}
	p := plan{commit: commit, order: decision.NewOrder(len(leaders)+len(listed), len(leaders))}
	for _, id := range slices.Concat(leaders, listed) {
		p.calls = append(p.calls, call{branch: id, resource: s.prepared[txn][id]})
	}
	return p
}

// planOfRecord returns a call for each branch of a commit record, which has them in
// the order of their owner.
//
// That includes the branches that no resource lists. A list is no evidence of a
// commit: the resource may have committed only locally, or know that the branch was
// lost. Only a successful Commit is.
func (s *survey) planOfRecord(txn string) plan {
	resources := s.ledger.decisions[txn].resources
	p := plan{commit: true, order: s.evidence(txn).Order(len(resources)), isWholeRecord: true}
	for i, name := range resources {
		id := s.branchAt(txn, resources[0], name)
		listedAt := s.prepared[txn][id]
		isScanned := id != "" && s.unscanned(name) == ""
		p.isWholeRecord = p.isWholeRecord && isScanned
		p.calls = append(p.calls, call{
			branch: id, resource: cmp.Or(listedAt, name), receipt: s.receipt(txn, i),
			isSkipped:    listedAt == "" && s.isConfirmed(txn) && s.doubts[id] == nil,
			isImpossible: listedAt == "" && !isScanned,
		})
	}
	return p
}

// forced returns the plan of an operator, which waits for no resource that is down.
func (p plan) forced() plan {
	p.calls = slices.Clone(p.calls)
	for i, c := range p.calls {
		p.calls[i].isSkipped = c.isSkipped || c.isImpossible
	}
	return p
}

// finishAll makes one attempt at each transaction. An error becomes its Reason.
// The order rotates, so that a branch that always hangs does not starve others.
func (c *Coordinator) finishAll(s *survey, found []finding, round int) {
	var hung hungResources
	share := len(found)/recoveryWorkers + 1
	parallel(c.rt, slices.Collect(slices.Chunk(found, share)), func(_ int, part []finding) {
		for i := range part {
			f := &part[(round+i)%len(part)]
			if f.action != decision.CommitBranches && f.action != decision.AbortBranches {
				continue
			}
			p := s.plan(f.ID, f.action == decision.CommitBranches)
			isComplete, err := c.finishBranches(c.life, p, &hung)
			if err != nil {
				f.Reason = err.Error()
			}
			f.ended = isComplete && p.isWholeRecord
			f.doubt = c.doubtOf(p)
			if f.ended && errors.Is(f.doubt, ErrCommitUnconfirmed) {
				f.ended = false
				f.Reason = describeUnconfirmed(f.doubt)
			}
		}
	})
}

// finishBranches makes one attempt at the calls of a plan, and reports whether all
// have succeeded.
func (c *Coordinator) finishBranches(ctx context.Context, p plan, hung *hungResources) (isComplete bool, _ error) {
	for order := p.order; !order.IsComplete(); order.Advance() {
		from, to := order.Next()
		due := slices.DeleteFunc(slices.Clone(p.calls[from:to]), func(c call) bool { return c.isSkipped })
		possible := slices.DeleteFunc(slices.Clone(due), func(c call) bool { return c.isImpossible })
		errs := make([]error, len(possible))
		parallel(c.rt, possible, func(i int, call call) { errs[i] = c.finishBranch(ctx, call, p.commit, hung) })
		if err := cmp.Or(errs...); err != nil || len(possible) < len(due) {
			return false, err
		}
	}
	return true, nil
}

// finishBranch makes one attempt at a call.
func (c *Coordinator) finishBranch(ctx context.Context, call call, commit bool, hung *hungResources) error {
	if err, ok := hung.Load(call.resource); ok {
		return err.(error)
	}
	ctx, cancel := c.rt.WithTimeout(ctx, c.config.attemptTimeout())
	defer cancel()
	var err error
	verb := "abort"
	if commit {
		verb = "commit"
		err = c.commitBranch(ctx, call)
	} else {
		err = c.config.Resources[call.resource].Abort(ctx, call.branch)
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("%s at resource %q: %w", verb, call.resource, err)
	if ctx.Err() != nil {
		hung.Store(call.resource, err)
	}
	return err
}

// commitBranch returns nil if the other branches may commit.
func (c *Coordinator) commitBranch(ctx context.Context, call call) error {
	err := c.config.Resources[call.resource].(*guardedResource).commitWith(ctx, call.branch, call.receipt)
	if err == nil || isDoubt(err) {
		c.setDoubt(call.resource, call.branch, err)
		return nil
	}
	if !errors.Is(err, ErrBranchLost) {
		return err
	}
	if isExplained, failure := c.isExplainedBySweep(call.resource, call.branch); isExplained || failure != nil {
		return failure
	}
	if failure := c.recordLoss(call.resource, call.branch, err); failure != nil {
		return failure
	}
	c.setDoubt(call.resource, call.branch, nil)
	return nil
}

package coordinator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
)

const recoveryWorkers = 8

// hungResources has the errors of the resources that have timed out in a round of
// recovery. They get no more calls in it, or each would delay all other branches.
type hungResources = sync.Map

// A plan has the calls that finish a transaction.
type plan struct {
	commit   bool
	branches map[string]string // their resources, by ID
	// leaders are the branches that commit before the others, in this order.
	leaders []string
	// complete means that the branches are all of those in a commit record.
	complete bool
}

// plan returns the calls for the prepared branches of a transaction.
//
// With a commit record, it also has the branches that no resource lists. A list
// is no evidence of a commit: the resource may have committed only locally, or
// know that the branch was lost. Only a successful Commit is.
func (s *survey) plan(txn string, commit bool) plan {
	p := plan{commit: commit, branches: map[string]string{}}
	maps.Copy(p.branches, s.prepared[txn])
	if !commit {
		return p
	}
	if d := s.ledger.decisions[txn]; d.kind == kindCommit {
		p.complete = true
		for _, name := range d.resources {
			id := s.branchAt(txn, d.resources[0], name)
			if id == "" || s.unscanned(name) != "" {
				p.complete = false
				continue
			}
			if !s.isConfirmed(txn) {
				p.branches[id] = cmp.Or(p.branches[id], name)
			}
		}
	}
	ids := sortedKeys(p.branches)
	if i := slices.IndexFunc(ids, isFirst); i >= 0 {
		p.leaders = append(p.leaders, ids[i])
	}
	if i := slices.IndexFunc(ids, s.isDeputy); i >= 0 {
		p.leaders = append(p.leaders, ids[i])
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
			if f.action != commitBranches && f.action != abortBranches {
				continue
			}
			p := s.plan(f.ID, f.action == commitBranches)
			if err := c.finishBranches(c.life, p, &hung); err != nil {
				f.Reason = err.Error()
				continue
			}
			f.ended = p.complete
		}
	})
}

// finishBranches makes one attempt at the calls of a plan.
func (c *Coordinator) finishBranches(ctx context.Context, p plan, hung *hungResources) error {
	call, verb := Resource.Abort, "abort"
	if p.commit {
		call, verb = Resource.Commit, "commit"
	}
	finish := func(id string) error {
		name := p.branches[id]
		if err, ok := hung.Load(name); ok {
			return err.(error)
		}
		ctx, cancel := c.rt.WithTimeout(ctx, c.config.attemptTimeout())
		defer cancel()
		err := call(c.config.Resources[name], ctx, id)
		if p.commit && errors.Is(err, ErrBranchLost) {
			if c.isExplainedByTakeover(id, err) {
				return c.Err()
			}
			err = c.recordLoss(name, id, err)
		}
		if err == nil {
			return nil
		}
		err = fmt.Errorf("%s at resource %q: %w", verb, name, err)
		if ctx.Err() != nil {
			hung.Store(name, err)
		}
		return err
	}
	for _, id := range p.leaders {
		if err := finish(id); err != nil {
			return err
		}
	}
	others := slices.DeleteFunc(sortedKeys(p.branches), func(id string) bool { return slices.Contains(p.leaders, id) })
	errs := make([]error, len(others))
	parallel(c.rt, others, func(i int, id string) { errs[i] = finish(id) })
	return cmp.Or(errs...)
}

package coordinator

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
)

const recoveryWorkers = 8

// hungResources has the errors of the resources that have timed out in a round of
// recovery. They get no more calls in it, or each would delay all other branches.
type hungResources = sync.Map

// finishAll makes one attempt at each transaction. An error becomes its Reason.
// The order rotates, so that a branch that always hangs does not starve others.
func (c *Coordinator) finishAll(found []finding, round int) {
	var hung hungResources
	share := len(found)/recoveryWorkers + 1
	parallel(c.rt, slices.Collect(slices.Chunk(found, share)), func(_ int, part []finding) {
		for i := range part {
			f := &part[(round+i)%len(part)]
			if f.action != commitBranches && f.action != abortBranches {
				continue
			}
			if err := c.finishBranches(c.life, f.Branches, f.action == commitBranches, &hung); err != nil {
				f.Reason = err.Error()
			}
		}
	})
}

// finishBranches commits or aborts prepared branches, beginning with the first.
func (c *Coordinator) finishBranches(ctx context.Context, branches map[string]string, commit bool, hung *hungResources) error {
	call, verb := Resource.Abort, "abort"
	if commit {
		call, verb = Resource.Commit, "commit"
	}
	finish := func(id string) error {
		name := branches[id]
		if err, ok := hung.Load(name); ok {
			return err.(error)
		}
		ctx, cancel := c.rt.WithTimeout(ctx, c.config.attemptTimeout())
		defer cancel()
		err := call(c.config.Resources[name], ctx, id)
		if err == nil {
			return nil
		}
		err = fmt.Errorf("%s at resource %q: %w", verb, name, err)
		if ctx.Err() != nil {
			hung.Store(name, err)
		}
		return err
	}
	ids := sortedKeys(branches)
	if i := slices.IndexFunc(ids, isFirst); i >= 0 && commit {
		if err := finish(ids[i]); err != nil {
			return err
		}
		ids = slices.Delete(ids, i, i+1)
	}
	errs := make([]error, len(ids))
	parallel(c.rt, ids, func(i int, id string) { errs[i] = finish(id) })
	return cmp.Or(errs...)
}

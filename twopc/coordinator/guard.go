package coordinator

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
)

// guard stands between a coordinator and its resources. It keeps track of their calls,
// and returns a panic as an error.
type guard struct {
	rt     *sched.Scheduler
	logger *slog.Logger
	stop   func(error) // stops the coordinator
	calls  *running.Calls
	panics callback.Panics
}

// guardResources replaces the resources of a completed configuration.
func guardResources(rt *sched.Scheduler, config Config, stop func(error)) *guard {
	g := &guard{rt: rt, logger: config.Logger, stop: stop, calls: running.InApplication(rt)}
	for name, r := range config.Resources {
		of := fmt.Sprintf(" of resource %q", name)
		config.Resources[name] = &guardedResource{
			guard: g, inner: r,
			prepare: "Prepare" + of, commit: "Commit" + of, abort: "Abort" + of, list: "Recover" + of, unchanged: "Unchanged" + of,
			receipt: "Receipt" + of,
		}
	}
	return g
}

// try makes a call after whose panic the coordinator continues.
func (g *guard) try(name string, f func() error) error {
	err := g.calls.Run(name, f)
	if err != nil {
		g.panics.Note(g.logger, g.rt.Now(), err)
	}
	return err
}

// finish makes a call that ends a branch. A panic stops the coordinator. The resource may
// have dropped the branch without applying it, and would then confirm a retry.
func (g *guard) finish(name string, f func() error) error {
	err := g.calls.Run(name, f)
	if running.IsPanic(err) {
		g.logger.Error("coordinator: stopped; prepared branches wait for a restart or another node", "error", running.WithStack(err))
		g.stop(fmt.Errorf("coordinator: stopped: %w", err))
	}
	return err
}

// guardedResource is a resource behind a guard.
type guardedResource struct {
	*guard
	inner Resource
	// These are the names of its methods in errors.
	prepare, commit, abort, list, unchanged, receipt string
}

func (r *guardedResource) Prepare(ctx context.Context, branch string) error {
	return r.try(r.prepare, func() error { return r.inner.Prepare(ctx, branch) })
}

func (r *guardedResource) Commit(ctx context.Context, branch string) error {
	return r.finish(r.commit, func() error { return r.inner.Commit(ctx, branch) })
}

// commitWith is Commit with a receipt from the log, which may be "".
func (r *guardedResource) commitWith(ctx context.Context, branch, receipt string) error {
	keeper, ok := r.inner.(receiptKeeper)
	if !ok || receipt == "" {
		return r.Commit(ctx, branch)
	}
	return r.finish(r.commit, func() error { return keeper.CommitWithReceipt(ctx, branch, receipt) })
}

// receiptOf returns the receipt of a prepared branch, or "".
func (r *guardedResource) receiptOf(branch string) (receipt string) {
	keeper, ok := r.inner.(receiptKeeper)
	if !ok {
		return ""
	}
	err := r.try(r.receipt, func() error {
		receipt = keeper.Receipt(branch)
		return nil
	})
	if err != nil || len(receipt) > maxReceipt {
		return ""
	}
	return receipt
}

func (r *guardedResource) Abort(ctx context.Context, branch string) error {
	return r.finish(r.abort, func() error { return r.inner.Abort(ctx, branch) })
}

func (r *guardedResource) Recover(ctx context.Context) (branches []string, _ error) {
	err := r.try(r.list, func() (err error) {
		branches, err = r.inner.Recover(ctx)
		return err
	})
	return branches, err
}

// isUnchanged reports whether a branch is known to have no changes, at a resource that
// may therefore forget it. It fails only after a panic.
func (r *guardedResource) isUnchanged(ctx context.Context, branch string) (isUnchanged bool, _ error) {
	forgetful, ok := r.inner.(interface {
		Unchanged(ctx context.Context, branch string) bool
	})
	if !ok {
		return false, nil
	}
	err := r.try(r.unchanged, func() error {
		isUnchanged = forgetful.Unchanged(ctx, branch)
		return nil
	})
	return isUnchanged, err
}

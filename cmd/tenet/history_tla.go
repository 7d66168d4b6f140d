package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/tlamodel"
)

// isModule reports whether the value of --model names a TLA+ module.
func isModule(name string) bool { return strings.HasSuffix(name, ".tla") }

// checker decides the history of a report.
type checker func(context.Context, linearizability.Options) (*linearizability.Verdict, error)

// newChecker returns the check against the model of a report, which is built in
// or a TLA+ module.
func (f *checkFlags) newChecker(r *report) (checker, error) {
	if !isModule(r.Model) {
		m, err := f.newModel(r)
		if err != nil {
			return nil, err
		}
		return func(ctx context.Context, o linearizability.Options) (*linearizability.Verdict, error) {
			return linearizability.Check(ctx, m, r.history, o)
		}, nil
	}
	if f.model.init != "" || f.model.failedCAS != "not-applied" || f.model.nilReads != "value" {
		return nil, fmt.Errorf("--init, --failed-cas and --nil-reads do not apply to --model %s: the module defines the initial state and the operations", r.Model)
	}
	object, err := tlamodel.Load(disk{}, filepath.ToSlash(r.Model), filepath.ToSlash(f.model.config))
	if err != nil {
		return nil, fmt.Errorf("--model %s: %w", r.Model, err)
	}
	ops := r.history.Operations
	if slices.ContainsFunc(ops, func(op history.Operation) bool { return op.Key != ops[0].Key }) {
		r.note("each key is a separate %s; operations without a key share one", strings.TrimSuffix(filepath.Base(r.Model), ".tla"))
	}
	return func(ctx context.Context, o linearizability.Options) (*linearizability.Verdict, error) {
		return object.Check(ctx, r.history, o)
	}, nil
}

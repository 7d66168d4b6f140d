package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/causal"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// causalModels are the models whose operations are single reads and writes of
// registers.
var causalModels = []string{"register", "kv"}

// checkCausal checks a history of single reads and writes for causal consistency
// or a session guarantee.
func (f *checkFlags) checkCausal(ctx context.Context, r *report, info format.Info) (*transactionReport, error) {
	if !slices.Contains(causalModels, r.Model) {
		return nil, fmt.Errorf("--consistency %s does not apply to --model %s: it is for register and kv", f.consistency, r.Model)
	}
	h := r.history
	m, err := causal.Parse(f.consistency)
	if err != nil {
		return nil, fmt.Errorf("--consistency: %w", err)
	}
	values, err := f.model.options()
	if err != nil {
		return nil, err
	}
	o := transaction.OperationsOptions{Model: m, Init: info.Init, InitIfUnwritten: true}
	if values.HasInit {
		o.Init, o.InitIfUnwritten = values.Init, false
	}
	v, err := await(ctx, func() (*transaction.OperationsVerdict, error) { return transaction.CheckOperations(ctx, h, o) })
	if err != nil {
		return nil, err
	}
	r.assume(v.Assumptions())
	return newOperationsReport(ctx, r, v), nil
}

// newOperationsReport returns the report on a verdict on single operations.
func newOperationsReport(ctx context.Context, r *report, v *transaction.OperationsVerdict) *transactionReport {
	var findings []foundAnomaly
	if v.Violation != nil {
		findings = []foundAnomaly{{*v.Violation, v.Model.String(), true}}
	}
	t := newTransactionReport(r, v.History, v.Outcome, v.Model.String(), findings)
	t.Certified, t.Why, t.Seconds = v.Outcome != engine.Undecided, whyOf(v.Why, v.Questions()), v.Elapsed.Seconds()
	t.Questions = v.Questions()
	if v.Outcome == engine.Valid {
		t.Why = together(ctx, v.History, v.Model)
	}
	return t
}

// together returns a sentence about guarantees that do not hold together with
// m, although m holds by itself. A single guarantee is weak: every read may
// come from another replica, and replicas may order the writes of a session as
// they like.
func together(ctx context.Context, h *txn.History, m causal.Model) string {
	if m == causal.CC || m == causal.CCv || m == causal.CM || m == causal.PRAM {
		return ""
	}
	for _, more := range []causal.Model{
		m | causal.MonotonicReads, m | causal.MonotonicReads | causal.MonotonicWrites, causal.CCv,
	} {
		if a, err := causal.Check(ctx, h, more, causal.Options{WithoutHolds: true}); err == nil && a.Outcome == engine.Invalid {
			return fmt.Sprintf("%s holds by itself, but %s does not hold", m, more)
		}
	}
	return ""
}

package transaction

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/transaction/causal"
	"github.com/tenet-go/tenet/linearizability/transaction/causal/certificate"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// OperationsOptions say how to check single operations. Init and
// InitIfUnwritten are as in Options.
type OperationsOptions struct {
	Model           causal.Model
	Init            history.Value
	InitIfUnwritten bool
}

// OperationsVerdict is the result of CheckOperations.
type OperationsVerdict struct {
	Model causal.Model
	// Outcome is Undecided if there was not enough time, no operation succeeded,
	// a question is open, or a proof did not verify.
	Outcome engine.Outcome
	// Why gives the reason if the outcome is Undecided.
	Why string
	// Violation is a forbidden pattern with the operations that show it, if the
	// outcome is Invalid. Package causal/certificate has verified it. If the
	// outcome is Valid, that package has verified the proof of this.
	Violation *proof.Finding
	// History has the operations, each as a transaction with one operation.
	History *txn.History
	// Elapsed is the time that checking took.
	Elapsed time.Duration

	// Pointers keep the type comparable.
	assumptions  *[]history.Assumption
	questions    *[]history.Question
	isUnobserved bool
}

// Assumptions lists what the reader and the model dropped, and the stated answers. The outcome
// holds under these assumptions.
func (v *OperationsVerdict) Assumptions() []history.Assumption {
	if v.assumptions == nil {
		return nil
	}
	return *v.assumptions
}

// Questions returns what the user has to answer, if that is why the outcome is Undecided.
func (v *OperationsVerdict) Questions() []history.Question {
	if v.questions == nil {
		return nil
	}
	return *v.questions
}

// Vacuous reports whether no operation succeeded. The outcome is then Undecided.
func (v *OperationsVerdict) Vacuous() bool { return vacuous(v.History) || v.isUnobserved }

// CheckOperations decides whether a history of single reads and writes of
// registers satisfies a model of package causal: causal consistency, PRAM, or
// session guarantees. It returns an error if an operation is neither a read nor
// a write (*history.Error), or if the model is unknown.
func CheckOperations(ctx context.Context, h *history.History, o OperationsOptions) (*OperationsVerdict, error) {
	start := time.Now()
	v, err := checkOperationReadings(ctx, h, o)
	if err != nil {
		return nil, err
	}
	v.Elapsed = time.Since(start)
	return v, nil
}

// checkOperations decides one reading of a history.
func checkOperations(ctx context.Context, a *account.Account, reading account.Reading, o OperationsOptions) (*OperationsVerdict, error) {
	decoded, err := decode(a, reading, txn.Options{Single: true, Init: o.Init, InitIfUnwritten: o.InitIfUnwritten})
	if err != nil {
		return nil, err
	}
	r, err := causal.Check(ctx, decoded, o.Model, causal.Options{})
	if err != nil {
		return nil, err
	}
	v := &OperationsVerdict{Model: o.Model, Outcome: r.Outcome, Why: r.Why, Violation: r.Violation, History: decoded}
	switch r.Outcome {
	case engine.Valid:
		err = certificate.VerifyHolds(decoded, o.Model.String(), r.Holds)
	case engine.Invalid:
		err = certificate.VerifyViolation(decoded, o.Model.String(), r.Violation)
	}
	if err != nil {
		v.Outcome, v.Violation, v.Why = engine.Undecided, nil, refusal("causal", r.Outcome, err).Error()
	}
	if v.Vacuous() {
		v.Outcome, v.Why = engine.Undecided, account.NothingSucceeded("operation")
	}
	return v, nil
}

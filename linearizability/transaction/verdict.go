package transaction

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// Verdict is the result of Check.
type Verdict struct {
	// Model and Level are from the options, and Outcome is the result for that
	// level.
	Model   Model
	Level   isolation.Level
	Outcome engine.Outcome
	// Certified is true if package certificate has verified the proof of the
	// outcome.
	Certified bool
	// Why gives the reason if the outcome is Undecided or not certified.
	Why string
	// Questions are what the user has to answer, if that is why a level is undecided.
	Questions []history.Question
	// Assumptions lists what the reader and the model dropped, and the stated answers. The
	// outcome holds under these assumptions.
	Assumptions []history.Assumption
	// Levels has the outcomes of all levels of the model. If one level implies
	// another, the weaker one comes first.
	Levels []LevelVerdict
	// Findings are the anomalies. Those that rule out the weakest levels come
	// first, and then those with the shortest cycles. There are at most
	// MaxFindings with the same name, and Omitted counts the others. A history
	// can have anomalies that the level in question allows.
	Findings []Finding
	Omitted  int
	// History has the transactions to which Findings refer.
	History *txn.History
	// Elapsed is the time that checking took.
	Elapsed time.Duration

	// missing is "transaction", "read" or "write" if all of that kind have failed.
	missing string
}

// LevelVerdict is the outcome for one level.
type LevelVerdict struct {
	Level   isolation.Level
	Outcome engine.Outcome
	// Engine is the name of the package that decided. If the outcome follows
	// from that of another level, it is the engine of that level.
	Engine string
	// Certified is true if package certificate has verified the proof for this
	// level, or for another level from which the outcome follows.
	Certified bool
	// Holds is the proof that the level holds. It is nil if a stronger level
	// has a proof.
	Holds *proof.Holds
	// Why gives the reason if the level is undecided or not certified.
	Why string
}

// Finding is an anomaly whose proof package certificate has verified.
type Finding struct {
	proof.Finding
	// RulesOut is the weakest level that the anomaly rules out.
	RulesOut isolation.Level
}

// MaxFindings is the largest number of findings with one name in a Verdict.
const MaxFindings = 4

// Vacuous reports whether no transaction succeeded, or none of those with a
// read, or none of two or more with a write while the reads saw only initial
// values. Every level is then undecided.
func (v *Verdict) Vacuous() bool { return vacuous(v.History) || v.missing != "" }

// missingKind returns the kind of call that h lacks to be evidence, or "".
func missingKind(h *txn.History) string {
	switch {
	case vacuous(h):
		return "transaction"
	case allReadsFailed(h):
		return "read"
	case allWritesFailed(h):
		return "write"
	}
	return ""
}

// vacuous reports whether no transaction of h succeeded.
func vacuous(h *txn.History) bool {
	return !slices.ContainsFunc(h.Txns, func(t txn.Txn) bool { return t.Status == history.OK })
}

// allReadsFailed reports whether transactions tried to read, and none of them
// succeeded. Writes alone satisfy every level.
func allReadsFailed(h *txn.History) bool {
	failed := false
	for t := range h.Txns {
		op := h.Source.At(h.Txns[t].Source)
		if !account.HasRead(op.Input) {
			continue
		}
		if op.Status == history.OK {
			return false
		}
		failed = failed || account.HasEnded(&op)
	}
	return failed
}

// allWritesFailed reports whether transactions tried to write, and nothing shows
// that a key has ever changed. Reads of the initial values satisfy every level.
func allWritesFailed(h *txn.History) bool {
	isWrite := func(op txn.Op) bool { return op.Kind != txn.Read }
	showsChange := func(op txn.Op) bool { return isWrite(op) || op.Version != txn.Initial }
	failed := 0
	for _, t := range h.Txns {
		if t.Status == history.OK {
			if slices.ContainsFunc(t.Ops, showsChange) {
				return false
			}
			continue
		}
		call := h.Source.At(t.Source)
		if slices.ContainsFunc(t.Ops, isWrite) && account.HasEnded(&call) {
			failed++
		}
	}
	return failed >= account.LeastFailedWrites
}

// Strongest returns the levels that hold and are not implied by another level
// that holds.
func (v *Verdict) Strongest() []isolation.Level { return isolation.Strongest(v.with(engine.Valid)) }

// Weakest returns the levels that are violated and do not imply another
// violated level.
func (v *Verdict) Weakest() []isolation.Level { return isolation.Weakest(v.with(engine.Invalid)) }

// Undecided returns the levels whose outcome is unknown.
func (v *Verdict) Undecided() []isolation.Level { return v.with(engine.Undecided) }

func (v *Verdict) with(outcome engine.Outcome) []isolation.Level {
	var levels []isolation.Level
	for i := range v.Levels {
		if v.Levels[i].Outcome == outcome {
			levels = append(levels, v.Levels[i].Level)
		}
	}
	return levels
}

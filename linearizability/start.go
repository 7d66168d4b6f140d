package linearizability

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// checkStarts applies the rule for initial values. v is the verdict on h with the
// values that h shows.
func checkStarts(ctx context.Context, v *Verdict, start *account.Start, h *history.History, o Options) (*Verdict, error) {
	if start == nil {
		return v, nil
	}
	if v.Outcome == engine.Valid {
		v.doubt(start.Doubt())
	}
	if v.Outcome == engine.Valid {
		return v, nil
	}
	o.Progress = nil // the first check has reported all operations
	shown := v
	for _, r := range start.Defaults() {
		other, err := checkReadings(ctx, start.Given(r), h, o)
		if err != nil {
			return nil, err
		}
		if other.InitWhy = r.InitWhy; r.InitWhy != "" {
			other.Assumptions = slices.Insert(other.Assumptions, 0, history.Assumption{Text: r.InitWhy})
		}
		switch {
		case other.Outcome == engine.Valid:
			other.doubt(start.DoubtOfDefault(r))
			return other, nil
		case other.Vacuous():
			return other, nil
		case v.Outcome == engine.Invalid && !sameViolation(v, other):
			// Either the violation is not certain, or the default has explained it
			// and found another.
			v = other
		}
	}
	if v != shown || v.Outcome != engine.Invalid {
		return v, nil
	}
	return confirmViolation(ctx, v, start, o)
}

// sameViolation reports whether other is a violation, and not known to be at another
// operation than v.
func sameViolation(v, other *Verdict) bool {
	if other.Outcome != engine.Invalid {
		return false
	}
	return v.Explanation == nil || other.Explanation == nil || v.Explanation.Earliest == other.Explanation.Earliest
}

// confirmViolation makes sure that the violation v does not rest on the initial value
// of a key that does not show it, or else names that value.
func confirmViolation(ctx context.Context, v *Verdict, start *account.Start, o Options) (*Verdict, error) {
	loosened, open := start.Loosened()
	// Sequential consistency has one part for all keys.
	if len(open) == 0 || !open[v.Failed.Key] && o.Consistency != Sequential {
		v.Assumptions = append(start.Presumption(v.Failed.Key), v.Assumptions...)
		return v, nil
	}
	other, err := checkReading(ctx, loosened, o)
	switch {
	case err != nil:
		return nil, err
	case other.Outcome != engine.Invalid:
		v.doubt(account.NotShown)
	case other.Failed.Key != v.Failed.Key || !sameViolation(v, other):
		other.Assumptions = v.Assumptions
		return other, nil
	}
	return v, nil
}

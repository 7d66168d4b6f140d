package processtest

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/explore/evidence"
)

// Rung converts the report and the error of [Run] into the result of a check.
// If the check holds, the result describes only the faults, and the caller adds
// what it has checked.
func (r *Report) Rung(err error) evidence.Rung {
	rung := evidence.Rung{Outcome: evidence.Holds, Figures: evidence.Figures{"faults": r.Faults, "seed": r.Seed}}
	switch {
	case errors.Is(err, ErrUnsupported):
		return evidence.Rung{Outcome: evidence.NotRun, Result: err.Error()}
	case r.Violation != "":
		rung.Outcome = evidence.Violated
		rung.Result, rung.Details, _ = strings.Cut(r.Violation+"\n"+r.Evidence+" has the fault log, and the logs and data of the nodes.", "\n")
	case errors.Is(err, context.Canceled):
		rung.Outcome, rung.Result = evidence.Undecided, "interrupted"
	case err != nil:
		rung.Outcome, rung.Result = evidence.Undecided, err.Error()
	default:
		count := 0
		for _, n := range r.Faults {
			count += n
		}
		rung.Result = fmt.Sprintf("%d faults of %d kinds, seed %d", count, len(r.Faults), r.Seed)
	}
	return rung
}

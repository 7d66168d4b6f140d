package processes

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/check/digits"
)

// How long faults are injected, by default and in a deep run.
const (
	evidenceTime     = 5 * time.Second
	evidenceTimeDeep = 2 * time.Hour
)

// Evidence returns the check that runs log as real processes under faults. The
// program must call [Main] first.
func Evidence(log Log) func(context.Context, evidence.Options) evidence.Rung {
	return func(ctx context.Context, o evidence.Options) evidence.Rung { return check(ctx, log, o) }
}

func check(ctx context.Context, log Log, o evidence.Options) evidence.Rung {
	run := Options{Log: log, Seed: o.Seed, Time: o.Duration(evidenceTime, evidenceTimeDeep)}
	run.Progress = func(elapsed time.Duration, operations int64) {
		o.Say("real processes: %.0f of %.0f s, %s operations", elapsed.Seconds(), run.Time.Seconds(), digits.Grouped(operations))
	}
	// The check of the clients' history has a limit for the memory of the whole
	// program, where other checks may have left much garbage.
	debug.FreeOSMemory()
	report, err := Run(ctx, run)
	return report.Rung(err)
}

// Rung converts the report and the error of [Run] into the result of a check.
func (p *Report) Rung(err error) evidence.Rung {
	seen := processtest.Report{Seed: p.Seed, Faults: p.Faults, Violation: p.Violation, Evidence: p.Evidence}
	r := seen.Rung(err)
	operations := digits.Grouped(p.Operations)
	switch {
	case r.Outcome == evidence.NotRun:
		return r
	case r.Outcome == evidence.Violated:
		r.Details += fmt.Sprintf("\nTo check the client history again:\ntenet history check --model list %s/history.edn", p.Evidence)
	case errors.Is(err, context.Canceled):
		r.Result = fmt.Sprintf("interrupted after %s operations", operations)
	case err == nil && p.Undecided != "":
		r.Outcome, r.Result = evidence.Undecided, fmt.Sprintf("cannot decide whether %s/history.edn is linearizable: %s", p.Evidence, p.Undecided)
	case err == nil:
		r.Result = fmt.Sprintf("%s operations on 3 nodes are linearizable (%d with unknown outcome); all nodes recovered; %s", operations, p.Unknown, r.Result)
	}
	r.Figures["operations"], r.Figures["unknown"] = p.Operations, p.Unknown
	return r
}

package recoverytest

import (
	"context"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated/processes"
)

// programs are what the processes run, in the order of strategies.
var programs = func() (all []processes.Log) {
	for _, s := range strategies {
		all = append(all, processes.On(s.String(), recovery.Strategy(s.String()).Log(nil)))
	}
	return all
}()

// realProcesses runs a cluster of real processes under faults: on the strategy that the
// seed chooses, or on each if the run is deep.
func realProcesses(ctx context.Context, o evidence.Options) (r evidence.Rung) {
	var results []string
	figures := evidence.Figures{}
	for i, s := range strategies {
		run := processes.Options{Log: programs[i], Seed: o.Seed, Time: o.Duration(3*time.Second, 40*time.Minute)}
		if !o.Deep && o.Seed%uint64(len(strategies)) != uint64(i) {
			continue
		}
		run.Progress = func(elapsed time.Duration, operations int64) {
			o.Say("real processes, %v: %.0f of %.0f s, %d operations", s, elapsed.Seconds(), run.Time.Seconds(), operations)
		}
		debug.FreeOSMemory() // the check of the history limits the memory of the whole program
		report, err := processes.Run(ctx, run)
		r = report.Rung(err)
		figures[s.String()] = r.Figures
		results = append(results, fmt.Sprintf("%v: %s", s, r.Result))
		if r.Outcome != evidence.Holds {
			break
		}
	}
	r.Result, r.Figures = strings.Join(results, "; "), figures
	return r
}

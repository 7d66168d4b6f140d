package plain

import (
	"strings"
	"testing"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/picture"
	"github.com/tenet-go/tenet/explore/schedule"
)

const (
	maxStates = 1_000_000
	maxDepth  = 1_000
)

// Check searches all schedules of any system. It fails the test with a
// counterexample if a property is violated. With go test -artifacts, it keeps a
// picture of the counterexample. It also fails if a goal is unreachable, or if
// the system has no properties, or if value receivers keep every step from
// changing a node.
//
// Check fails if a step is nondeterministic. It runs the first 200 distinct
// steps of each kind 128 times, and all others 3 times. A kind is a type of
// input, an action and a number of messages sent.
//
// Check fails if the search is incomplete at depth 1,000, or at the first depth
// with a million states in total. For other limits, call exhaustive.Check.
func Check(t testing.TB, system *explore.System) {
	t.Helper()
	if err := checkReceivers(system); err != nil {
		t.Fatal(err)
		return
	}
	tested, determinism := testDeterminism(system)
	result, err := exhaustive.Check(t.Context(), tested, exhaustive.Options{
		MaxWorlds: maxStates, MaxDepth: maxDepth, Interval: 10 * time.Second,
		Progress: func(p exhaustive.Progress) { t.Logf("%s: %d states, depth %d", p.Phase, p.Distinct, p.Level) },
	})
	switch {
	case determinism.err != nil:
		t.Fatal(determinism.err)
	case err != nil:
		t.Fatal(err)
	case result.Violation != nil:
		var report strings.Builder
		_ = schedule.Report(&report, result.Violation, "") // a Builder does not fail
		picture.Log(t, system, result.Violation)
		t.Fatal(report.String())
	case !result.Complete:
		t.Fatalf("the search is incomplete at its limit (%s): bound the counters, queues and retries, "+
			"use fewer nodes, or call exhaustive.Check with higher limits", result.Limit)
	case len(result.Unreached) > 0:
		t.Fatalf("none of the %d states reaches the goals %q", result.Distinct, result.Unreached)
	case len(system.Properties) == 0:
		t.Fatal("the system has no properties: pass some to plain.System")
	default:
		t.Logf("all properties hold in %d states", result.Distinct)
	}
}

package replicatedtest

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/sim"
	"github.com/tenet-go/tenet/internal/sim/ledger"
	"github.com/tenet-go/tenet/rsm"
)

// Simulation describes an application for [Simulate]. App and Command are required.
// Several runs are made at a time, so the functions must not share mutable state.
// They must not block, start goroutines, or call t.FailNow.
type Simulation[A rsm.StateMachine] struct {
	// App returns the application in its initial state.
	App func() A
	// Command returns a command for a client to send. It draws only from r.
	Command func(r *rand.Rand) string
	// Invariant, unless it is nil, must return nil after each command.
	Invariant func(A) error
	// State returns the state as text, which is equal for equal states. If it is nil,
	// replicas are compared by the bytes of their snapshots.
	State func(A) string
	// Runs is how many seeds are tried, 0 for 20. A run takes about 0.1 s.
	Runs int
	// Settings fix what the seeds would draw, such as {"log": "raft", "nodes": "3"}.
	Settings map[string]string
}

// Simulate runs an application on whole clusters in Tenet's deterministic
// simulator, under crashes, partitions, disk faults, changes of members and
// restores. It fails the test if the invariant does not hold, Apply is not
// deterministic, a snapshot is incomplete, or Tenet breaks one of its promises.
//
// The plan of a failure is shrunk and saved in testdata/simulation/TESTNAME, and
// later calls replay the saved plans first. The environment variable TENET_SEED
// is the first seed, by default 1. See docs/simulation.md.
func Simulate[A rsm.StateMachine](t testing.TB, s Simulation[A]) {
	t.Helper()
	if s.App == nil || s.Command == nil || s.Runs < 0 {
		t.Fatal("replicatedtest: expected a Simulation with App, Command, and 0 or more Runs")
	}
	system := s.system()
	dir := filepath.Join("testdata", "simulation", regexp.MustCompile(`[^\w-]`).ReplaceAllString(t.Name(), "_"))
	saved, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatalf("replicatedtest: read the saved plans: %v", err)
	}
	for _, file := range saved {
		if name := filepath.Join(dir, file.Name()); filepath.Ext(name) == ".json" {
			_, plan, err := sim.Load(name, system)
			if err != nil {
				t.Fatalf("replicatedtest: %v; delete the file to go on without it", err)
			}
			if v := system.Run(plan, nil).Violation; v != nil {
				t.Fatalf("%s\nreplayed from %s", explain(system, plan, v), name)
			}
		}
	}
	search := sim.Search{Systems: []*sim.System{system}, Seed: sample.Seed(t), Runs: cmp.Or(s.Runs, 20), Settings: s.Settings}
	if err := search.Check(); err != nil {
		t.Fatalf("replicatedtest: Settings: %v", err)
	}
	totals := search.Run(t.Context())
	if totals.Violation == nil {
		t.Logf("%d runs from seed %d: %d faults, %d operations", totals.Runs, search.Seed, totals.Injected(), totals.Operations)
		return
	}
	plan, v := system.Shrink(t.Context(), totals.Plan, totals.Violation)
	name := filepath.Join(dir, fmt.Sprintf("seed-%d.json", plan.Seed))
	if err := errors.Join(os.MkdirAll(dir, 0o777), plan.Save(name)); err != nil {
		t.Fatalf("%s\nthe plan is not saved: %v", explain(system, plan, v), err)
	}
	t.Fatalf("%s\nsaved as %s, which this test replays from now on", explain(system, plan, v), name)
}

func (s *Simulation[A]) system() *sim.System {
	app := ledger.App{New: func() rsm.StateMachine { return s.App() }, Command: s.Command}
	if s.Invariant != nil {
		app.Invariant = func(a rsm.StateMachine) error { return s.Invariant(a.(A)) }
	}
	if s.State != nil {
		app.State = func(a rsm.StateMachine) string { return s.State(a.(A)) }
	}
	return ledger.System("application", app)
}

// shownEvents is how many of the last events a failure shows without -v.
const shownEvents = 10

// explain describes a violation, with the events that led to it.
func explain(system *sim.System, plan sim.Plan, v *sim.Violation) string {
	var log strings.Builder
	if !v.Escaped() { // otherwise the run would hang again
		system.Run(plan, &log)
	}
	before, _, _ := strings.Cut(log.String(), " VIOLATION of ")
	events := strings.Split(before, "\n")
	if events = events[:len(events)-1]; !testing.Verbose() {
		events = events[max(len(events)-shownEvents, 0):]
	}
	return fmt.Sprintf("violated: %v\n%s\nthe last events (all with -v):\n%s", v, system.Describe(plan), strings.Join(events, "\n"))
}

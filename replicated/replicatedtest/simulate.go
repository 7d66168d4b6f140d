package replicatedtest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/rsm"
)

// Simulation describes an application for [Simulate] and [Fuzz]. App and
// Command are required. Runs execute concurrently, so the functions must not
// share mutable state. They must not block, start goroutines, or call
// t.FailNow.
type Simulation[A rsm.StateMachine] struct {
	// App returns a new instance of the application in its initial state.
	App func() A
	// Command returns a command for a client to send, such as a result of
	// Typed.Encode. The command must depend only on r. A run keeps many copies
	// of each command, so the average size must not exceed 256 KiB.
	Command func(r *rand.Rand) string
	// Invariant, unless it is nil, must return nil after each command.
	Invariant func(A) error
	// State returns the state as text. Equal states must give equal text. If
	// State is nil, replicas are compared by the bytes of their snapshots.
	State func(A) string
	// Runs is the number of seeds to try, by default 20. A run takes about 0.1
	// s. Fuzz ignores it.
	Runs int
	// Settings pins values that the seed would otherwise choose, such as
	// {"log": "raft", "nodes": "3"}.
	Settings map[string]string
}

// Simulate runs an application on whole clusters in Tenet's deterministic
// simulator, with crashes, partitions, disk faults, membership changes and
// restores. It fails the test if the invariant is violated, Apply is not
// deterministic, a snapshot is incomplete, or one of Tenet's guarantees is
// violated. It prints a warning if no command can be decoded, or if none changes
// the state.
//
// These guarantees are checked:
//
//   - The clients' results are linearizable.
//   - No command is applied twice, or after its caller was told "not applied".
//   - Each step of the log obeys its rules, such as that a vote is durable when
//     it is sent.
//   - No node panics, loses an acknowledged record, or leaks a goroutine.
//   - Within 90 s after the faults, every node and every client is served
//     again.
//
// Each run of Raft or Multi-Paxos that has three voters, no witness and no
// replace-dead ends with four rare situations: a catch-up from a snapshot,
// corruption, Recover, and a wrong node.
//
// When a run fails, Simulate shrinks its plan (the input that reproduces the
// run) and saves it in testdata/simulation/TESTNAME. Later calls replay the
// saved plans first. The environment variable TENET_SEED is the first seed, by
// default 1. See [docs/check/simulation.md].
//
// An [rsm.LogView] reports the application's own version, and a made-up time that takes
// steps from a second to a day, so that deadlines pass.
//
// A final check restores one snapshot into both a used instance and a new one,
// and compares the two. A failure of this check saves no plan.
//
// [docs/check/simulation.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/simulation.md
func Simulate[A rsm.StateMachine](t testing.TB, s Simulation[A]) {
	t.Helper()
	if s.App == nil || s.Command == nil || s.Runs < 0 {
		t.Fatal("replicatedtest: expected a Simulation with App, Command, and 0 or more Runs")
	}
	s.App = prepared(t, s.App)
	if err := s.check(); err != nil {
		t.Fatalf("replicatedtest: %v", err)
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
				t.Fatalf("replicatedtest: %v; delete the file to continue without it", err)
			}
			result := system.Run(plan, nil)
			if err := plan.Diverges(result); err != nil {
				t.Logf("%s: %v", name, err)
			}
			if v := result.Violation; v != nil {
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
		if err := s.checkRestore(search.Seed); err != nil {
			t.Fatalf("violated: snapshots are complete: %v", err)
		}
		// A test may send only invalid commands on purpose, so this is no failure.
		if err := s.checkEffect(search.Seed); err != nil {
			warn(t, err)
		}
		t.Logf("%d runs from seed %d: %d faults, %d operations", totals.Runs, search.Seed, totals.Injected(), totals.Operations)
		return
	}
	plan, v := system.Shrink(t.Context(), totals.Plan, totals.Violation)
	name := filepath.Join(dir, fmt.Sprintf("seed-%d.json", plan.Seed))
	if err := cmp.Or(os.MkdirAll(dir, 0o777), plan.Showing(v).Save(name)); err != nil {
		t.Fatalf("%s\nthe plan is not saved: %v", explain(system, plan, v), err)
	}
	t.Fatalf("%s\nsaved as %s, which this test replays from now on", explain(system, plan, v), name)
}

// maxAverageCommand bounds the memory of a run, which can be a thousand times that.
const maxAverageCommand = 256 << 10

// check finds the mistakes that runs would blame on Apply, or would not survive.
func (s *Simulation[A]) check() error {
	a, b := reflect.ValueOf(s.App()), reflect.ValueOf(s.App())
	if a.Kind() == reflect.Pointer && !a.IsNil() && a.Type().Elem().Size() > 0 && a.Equal(b) {
		return errors.New("two calls of App return the same pointer, but each node needs its own instance: allocate it within App")
	}
	const samples = 100
	one, other, size := rand.New(rand.NewPCG(1, 1)), rand.New(rand.NewPCG(1, 1)), 0
	for range samples {
		command := s.Command(one)
		if again := s.Command(other); again != command {
			command, again = difference.Texts(command, again)
			return fmt.Errorf("for the same random numbers, Command returns %s and %s, so a failure could not be replayed: "+
				"use only its argument, and no counter, clock, map order or other random source", command, again)
		}
		if size += len(command); size > samples*maxAverageCommand {
			return fmt.Errorf("commands have more than %d bytes on average, and a run keeps many copies in memory: make large ones rare", maxAverageCommand)
		}
	}
	return nil
}

// checkRestore restores snapshots into instances that have an earlier state, as
// at a node that has fallen behind. Runs do so too rarely to show a Restore
// that merges.
func (s *Simulation[A]) checkRestore(seed uint64) error {
	r := rand.New(rand.NewPCG(seed, 2))
	for range 50 {
		leader, behind, fresh := s.App(), s.App(), s.App()
		applied := 1 + r.Uint64N(50)
		all := applied + 1 + r.Uint64N(50)
		for index := uint64(1); index <= all; index++ {
			command := s.Command(r)
			if ledger.Apply(leader, index, command); index <= applied {
				ledger.Apply(behind, index, command)
			}
		}
		snapshot, err := snapshotOf(leader)
		if err == nil {
			err = errors.Join(behind.Restore(bytes.NewReader(snapshot)), fresh.Restore(bytes.NewReader(snapshot)))
		}
		if err != nil {
			return fmt.Errorf("a snapshot after %d commands cannot be written and restored: %w", all, err)
		}
		if got, want := s.state(behind), s.state(fresh); got != want {
			got, want = difference.Texts(got, want)
			return fmt.Errorf("after Restore of the same snapshot, an instance that had applied %d commands has the state %s, but a new one has %s. "+
				"So Restore does not replace the whole state: decoders such as json and gob keep the old keys of a map, and fields that the snapshot omits",
				applied, got, want)
		}
	}
	return nil
}

func (s *Simulation[A]) state(app A) string {
	if s.State != nil {
		return s.State(app)
	}
	snapshot, err := snapshotOf(app)
	if err != nil {
		return err.Error()
	}
	return string(snapshot)
}

func snapshotOf(app rsm.StateMachine) ([]byte, error) {
	var b bytes.Buffer
	snapshot := app.Snapshot()
	_, err := snapshot.WriteTo(&b)
	if c, ok := snapshot.(io.Closer); ok {
		err = errors.Join(err, c.Close())
	}
	return b.Bytes(), err
}

func (s *Simulation[A]) system() *sim.System { return ledger.SystemOf("application", s.app()) }

func (s *Simulation[A]) app() ledger.App {
	app := ledger.App{New: func() rsm.StateMachine { return s.App() }, Command: s.Command}
	if s.Invariant != nil {
		app.Invariant = func(a rsm.StateMachine) error { return s.Invariant(a.(A)) }
	}
	if s.State != nil {
		app.State = func(a rsm.StateMachine) string { return s.State(a.(A)) }
	}
	return app
}

// shownEvents is how many of the last events a failure shows without -v.
const shownEvents = 10

// explain describes a violation, with the events that led to it.
func explain(system *sim.System, plan sim.Plan, v *sim.Violation) string {
	if v.Escaped() { // the run would hang again
		return fmt.Sprintf("violated: %v\n%s", v, system.Describe(plan))
	}
	var log strings.Builder
	again := system.Run(plan, &log).Violation
	if again == nil || again.Property != v.Property {
		return fmt.Sprintf("violated: %v\n%s\nanother run of this plan ends differently, so a replay may pass: "+
			"the application depends on more than its commands", v, system.Describe(plan))
	}
	v = again // the events are those of this run
	before, _, _ := strings.Cut(log.String(), " VIOLATION of ")
	events := strings.Split(before, "\n")
	if events = events[:len(events)-1]; !testing.Verbose() {
		events = events[max(len(events)-shownEvents, 0):]
	}
	return fmt.Sprintf("violated: %v\n%s\nthe last events (all with -v):\n%s", v, system.Describe(plan), strings.Join(events, "\n"))
}

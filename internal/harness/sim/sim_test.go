//go:build extended

package sim

import (
	"context"
	"errors"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/sched"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// toy is a system whose nodes call node, and then serve until they are stopped.
func toy(node func(*World, *Process) error, op func(context.Context) error) *System {
	return &System{Name: "toy", New: func(w *World) Service {
		return Service{Node: func(p *Process) error {
			if err := node(w, p); err != nil {
				return err
			}
			p.Work(op)
			<-sched.Wait(p.Scheduler, p.Stopping.Done())
			return nil
		}}
	}}
}

func nothing(*World, *Process) error { return nil }
func succeed(context.Context) error  { return nil }

func TestEachCheckCanFail(t *testing.T) {
	for want, s := range map[string]*System{
		"no operation succeeds at node": toy(nothing, func(context.Context) error { return errors.New("no") }),
		"no node stops without a cause": toy(func(*World, *Process) error { return errors.New("no") }, succeed),
		"no panic":                      toy(func(*World, *Process) error { panic("no") }, succeed),
		"leaves no goroutine": toy(func(_ *World, p *Process) error {
			p.Go(func() { p.Sleep(time.Hour) })
			return nil
		}, succeed),
	} {
		v := s.Run(Plan{Duration: time.Second}, nil).Violation
		require.NotNil(t, v, want)
		require.ErrorContains(t, v, want)
	}
	require.Nil(t, toy(nothing, succeed).Run(Plan{Duration: time.Second}, nil).Violation)
}

// unsynced writes a file at its first start without a sync, and expects it later.
// It overlooks the restart at the end of each run, so that a violation needs a fault.
func unsynced() *System {
	return toy(func(w *World, p *Process) error {
		if _, err := p.Folder.Create("file"); err == nil {
			if w.result.Reached["created "+sched.Mark(p.Name)] > 0 && !w.idle {
				w.Failf("durability", "%s has lost its file", p.Name)
			}
			p.Reach("created " + sched.Mark(p.Name))
		}
		return nil
	}, succeed)
}

func TestAViolationIsFoundShrunkSavedAndReplayed(t *testing.T) {
	s := unsynced()
	search := Search{Systems: []*System{s}, Seed: 1, Runs: 100, Workers: 1}
	totals := search.Run(t.Context())
	require.NotNil(t, totals.Violation)
	search.Workers = 3
	require.Equal(t, totals, search.Run(t.Context()))
	search.Workers, search.Runs = math.MaxInt, totals.Runs
	require.Equal(t, totals, search.Run(t.Context()))

	plan, v := s.Shrink(t.Context(), totals.Plan, totals.Violation)
	require.Greater(t, len(totals.Plan.Faults), 1)
	require.Len(t, plan.Faults, 1)
	require.Contains(t, []string{"power", "blackout"}, plan.Faults[0].Kind)

	name := filepath.Join(t.TempDir(), "plan.json")
	require.NoError(t, plan.Save(name))
	_, loaded, err := Load(name, s)
	require.NoError(t, err)
	require.Equal(t, v, s.Run(loaded, nil).Violation)
}

func TestASearchKeepsGoingUpToItsFaults(t *testing.T) {
	sample.Deep(t)
	found := 0
	search := Search{Systems: []*System{unsynced()}, Runs: math.MaxInt, Faults: 3000, Violated: func(Plan, *Violation) { found++ }}
	totals := search.Run(t.Context())
	require.Greater(t, found, 1)
	require.GreaterOrEqual(t, totals.Injected(), search.Faults)
	require.Equal(t, totals.Result, totals.Systems["toy"].Result)
}

func TestAnInterruptionAbandonsARun(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := toy(func(_ *World, p *Process) error {
		cancel()
		f, err := p.Folder.Create("file")
		if err == nil {
			_, err = f.WriteAt([]byte("data"), 0)
		}
		return err
	}, succeed)
	require.Equal(t, newTotals(), (&Search{Systems: []*System{s}, Seed: 1, Runs: 1}).Run(ctx))
	require.Zero(t, s.RunOnce(ctx, Plan{Duration: time.Hour}, nil).Runs)
}

// The nodes of the toy use neither disk nor network.
func TestOnlyFaultsWithAnEffectCount(t *testing.T) {
	s := toy(nothing, succeed)
	plan := Plan{Duration: time.Minute, Faults: []Fault{{Kind: "kill", Node: 2, At: time.Second, For: time.Minute}}}
	for _, kind := range s.AllFaults() {
		if kind != "blackout" && kind != "overload" {
			plan.Faults = append(plan.Faults, Fault{Kind: kind, Node: 2, At: 2 * time.Second, For: time.Second})
		}
	}
	require.Equal(t, map[string]int{"kill": 1}, s.Run(plan, nil).Faults)
}

func TestLoadRefusesWhatIsNoPlan(t *testing.T) {
	for text, want := range map[string]string{
		``:                             "is not a saved plan",
		`{"system": "toy"} {}`:         "more after its end",
		`{"system": "toy", "sead": 1}`: `unknown field "sead"`,
		`{"system": "boy"}`:            `unknown system "boy", expected one of: toy`,
		`{"system": "toy", "settings": {"nodes": "0"}}`:                        `nodes is "0", expected one of: 3 1 2`,
		`{"system": "toy", "settings": {"node": "3"}}`:                         `unknown setting "node"`,
		`{"system": "toy", "duration_nanoseconds": -1}`:                        "expected at most",
		`{"system": "toy", "faults": [{"kind": "fire"}]}`:                      `unknown fault "fire"`,
		`{"system": "toy", "faults": [{"kind": "kill", "at_nanoseconds": 1}]}`: "expected a start within",
		`{"system": "toy", "faults": [{"kind": "kill", "on": "x"}]}`:           "unknown mark",
	} {
		name := filepath.Join(t.TempDir(), "plan.json")
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
		_, _, err := Load(name, toy(nothing, succeed))
		require.ErrorContains(t, err, want)
	}
}

func TestDiagramEndsAtTheViolation(t *testing.T) {
	s := toy(func(*World, *Process) error { return errors.New("no") }, succeed)
	d, r := s.Diagram(s.Draw(1))
	require.NotNil(t, r.Violation)
	require.Equal(t, s.Run(s.Draw(1), nil), r)
	require.Contains(t, d.Reason, r.Violation.Property)
	require.Contains(t, d.Steps[len(d.Steps)-1].Detail, "VIOLATION")
}

func TestASavedPlanSaysWhetherItReplaysItsRun(t *testing.T) {
	s := unsynced()
	totals := (&Search{Systems: []*System{s}, Seed: 1, Runs: 100}).Run(t.Context())
	require.ErrorContains(t, totals.Plan.Diverges(s.Run(totals.Plan, nil)), "has no trace_hash")

	name := filepath.Join(t.TempDir(), "plan.json")
	require.NoError(t, totals.Plan.Showing(totals.Violation).Save(name))
	_, plan, err := Load(name, s)
	require.NoError(t, err)
	require.NoError(t, plan.Diverges(s.Run(plan, nil)))
	require.ErrorContains(t, plan.Diverges(toy(nothing, succeed).Run(plan, nil)), "no longer replays its run")
}

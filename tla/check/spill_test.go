package check_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"sync/atomic"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/liveness"
)

// model is a compiled module M, with its temporal formulas if it has any.
type model struct {
	*eval.Program
	behaviors *eval.Behaviors
}

func moduleFiles(body, config string) fstest.MapFS {
	return fstest.MapFS{"M.tla": {Data: []byte("---- MODULE M ----\n" + body + "\n====")}, "M.cfg": {Data: []byte(config)}}
}

func load(t *testing.T, files fstest.MapFS) model {
	t.Helper()
	loaded, err := tla.Load(files, "M.cfg")
	require.NoError(t, err)
	m := model{Program: loaded.Program}
	if len(m.Temporal) > 0 {
		m.behaviors, err = m.Behaviors()
		require.NoError(t, err)
	}
	return m
}

// counting is an evaluator that calls expands for each state that it expands.
type counting struct {
	*eval.Evaluator
	expands func()
}

func (c counting) Next(s eval.State, yield func(int, eval.State) bool) error {
	c.expands()
	return c.Evaluator.Next(s, yield)
}

func (c counting) Successors(s eval.State, yield func(int, *eval.Successor) bool) error {
	c.expands()
	return c.Evaluator.Successors(s, yield)
}

// check checks the model, and interrupts the search when it has expanded this
// many states, unless the number is 0.
func (m model) check(o check.Options, interruptAt int64) (*check.Result, error) {
	canceled, cancel := context.WithCancel(ctx)
	defer cancel()
	var expanded atomic.Int64
	spec := check.Of(m.Program)
	spec.New = func(h eval.Host) check.Evaluator {
		return counting{m.Evaluator(h), func() {
			if expanded.Add(1) == interruptAt {
				cancel()
			}
		}}
	}
	if m.behaviors != nil {
		return check.RunTemporal(canceled, spec, m.behaviors, o)
	}
	return check.Run(canceled, spec, o)
}

// drawModel returns a model of up to 8 * (n+1)^2 states, with values of all kinds.
func drawModel(r *rand.Rand, n int) (body, config string) {
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	body = fmt.Sprintf(`EXTENDS Naturals
CONSTANT P
VARIABLES x, y, s
vars == <<x, y, s>>
N == %d
Init == x \in 0..%d /\ y = 0 /\ s = [mode |-> "idle", who |-> {}]
X == x < N /\ x' = x + 1 /\ UNCHANGED <<y, s>>
Y == y < N /\ y' = y + 1 /\ UNCHANGED <<x, s>>
Join == \E p \in P \ s.who : s' = [s EXCEPT !.who = @ \cup {p}] /\ UNCHANGED <<x, y>>
Flip == %s /\ s' = [s EXCEPT !.mode = IF @ = "idle" THEN "busy" ELSE "idle"] /\ UNCHANGED <<x, y>>
Back == %s /\ UNCHANGED s
Go == s.mode = "busy" /\ (X \/ Y)
Spec == Init /\ [][X \/ Y \/ Join \/ Flip \/ Back]_vars /\ %s
Safe == x = N + 1 => y = 0
Near == x + y < 2 * N - 2
Up == [][y' >= y \/ x < N]_vars
Small == x + y < 2 * N - 4
Whole == <<x, y, s>>
Live == %s`, n, r.IntN(4),
		pick("TRUE", "x < N", "(x + y) % 3 = 0"),
		pick("FALSE", "FALSE", "x = N /\\ x' = 0 /\\ y' = y", "x < 3 /\\ y > 0 /\\ x' = x /\\ y' = y - 1", "x = y /\\ x' = (x * 7) % N /\\ y' = (y * 3) % N"),
		pick("WF_vars(X) /\\ WF_vars(Y)", "WF_vars(X) /\\ WF_vars(Y) /\\ WF_vars(Join)", "SF_vars(Go) /\\ WF_vars(Flip)", "WF_vars(Go) /\\ WF_vars(Flip)"),
		pick("<>(x = N)", "[]<>(y = N)", "<>[](s.who = P)", `s.mode = "busy" ~> x = N`, "<>[][FALSE]_vars", "<>(y = 5) /\\ <>[](x > 1)"))
	config = "SPECIFICATION Spec CONSTANT P = {a, b} INVARIANT Safe CHECK_DEADLOCK FALSE " + pick("PROPERTY Live", "PROPERTY Live", "PROPERTY Live", "") + " " +
		pick("", "", "", "CONSTRAINT Small", "VIEW Whole", "INVARIANT Near", "PROPERTY Up")
	return body, config
}

// resume interrupts and recovers a check until it has a verdict that is not due
// to an interrupt.
func resume(t *testing.T, m model, options func() check.Options, interruptAt func() int64) (r *check.Result, interrupts int) {
	for dir := t.TempDir(); ; interrupts++ {
		o := options()
		o.Checkpoints = check.Checkpoints{Dir: dir, Recover: interrupts > 0}
		r, err := m.check(o, interruptAt())
		require.NoError(t, err)
		left, err := os.ReadDir(cmp.Or(o.Dir, t.TempDir()))
		require.NoError(t, err)
		require.Empty(t, left, "temporary files are removed")
		if r.Verdict != check.Undecided && (r.Verdict != check.TemporalViolated || r.Limit == "") {
			return r, interrupts
		}
		if r.Verdict == check.TemporalViolated {
			m.requireSteps(t, r.Trace)
			m.requireViolation(t, r)
		}
		require.Equal(t, dir, r.Checkpoint)
	}
}

// requireSame compares two results. If the order of the search is the same, even
// the counterexamples are.
func requireSame(t *testing.T, m model, want, got *check.Result, ordered bool, about string) {
	require.Equal(t, want.Verdict, got.Verdict, about)
	require.Empty(t, got.TraceNote, about)
	got.Stats.Spilled, got.Stats.Duration = want.Stats.Spilled, want.Stats.Duration
	if ordered || want.Complete {
		require.Equal(t, want.Stats, got.Stats, about)
		require.Equal(t, want.Warnings, got.Warnings, about)
	}
	if ordered {
		require.Equal(t, want.Actions, got.Actions, about)
		require.Equal(t, report(t, want), report(t, got), about)
	}
	if got.Verdict == check.TemporalViolated {
		m.requireViolation(t, got)
	} else {
		require.Len(t, got.Trace, len(want.Trace), about)
	}
	m.requireSteps(t, got.Trace)
}

// requireSteps checks that a trace is a behavior.
func (m model) requireSteps(t *testing.T, trace []check.Step) {
	e := m.Evaluator(eval.Host{})
	for i, step := range trace {
		found := false
		if i == 0 {
			require.NoError(t, e.Initial(func(s eval.State) bool {
				found = fmt.Sprint(s) == fmt.Sprint(step.State)
				return !found
			}))
		} else {
			require.NoError(t, e.Next(trace[i-1].State, func(action int, s eval.State) bool {
				found = m.Actions[action].Name == step.Action && fmt.Sprint(s) == fmt.Sprint(step.State)
				return !found
			}))
		}
		require.True(t, found, "state %d", i+1)
	}
}

// requireViolation checks that a lasso is fair and violates a property. It labels
// the lasso anew, as a graph without any other path.
func (m model) requireViolation(t *testing.T, r *check.Result) {
	last := len(r.Trace) - 1
	require.Equal(t, fmt.Sprint(r.Trace[r.Loop-1].State), fmt.Sprint(r.Trace[last].State))
	e, g := m.Evaluator(eval.Host{}), &liveness.Graph{Initial: []int{0}}
	for from := range r.Trace {
		to := from + 1
		if from == last {
			to = min(r.Loop, last)
		}
		label := make([]byte, len(m.behaviors.Atoms))
		for i, a := range m.behaviors.Atoms {
			holds, err := e.Holds(a.Predicate, r.Trace[from].State, r.Trace[to].State)
			if require.NoError(t, err); holds {
				label[i] = 1
			}
		}
		g.Steps = append(g.Steps, []liveness.Step{{To: to, Label: liveness.Label(label)}})
	}
	lasso, err := liveness.Find(ctx, g, m.behaviors.Fairness, liveness.Not(liveness.And(m.behaviors.Properties...)))
	require.NoError(t, err)
	require.NotNil(t, lasso)
}

func gridFiles(most int, config string) fstest.MapFS {
	return moduleFiles(fmt.Sprintf(`EXTENDS Naturals
VARIABLES x, y
N == %d
Next == (x < N /\ x' = x + 1 /\ y' = y) \/ (y < N /\ y' = y + 1 /\ x' = x)
Spec == x = 0 /\ y = 0 /\ [][Next]_<<x, y>> /\ WF_<<x, y>>(Next)
Ends == <>(x = N)`, most), "SPECIFICATION Spec CHECK_DEADLOCK FALSE "+config)
}

// TestExitLeavesAGraph checks that a state that was found, but not expanded, can
// still be part of a counterexample.
func TestExitLeavesAGraph(t *testing.T) {
	const body = `EXTENDS Naturals, TLC
VARIABLE x
Spec == x = 0 /\ [][x' \in {x + 1, x + 2}]_x
Quit == TLCSet("exit", x = 4)
Low == [](x = 4 => <>(x = 0))
Lower == [](x = 5 => <>(x = 0))`
	for property, want := range map[string]check.Verdict{"Low": check.TemporalViolated, "Lower": check.Undecided} {
		r, err := load(t, moduleFiles(body, "SPECIFICATION Spec INVARIANT Quit PROPERTY "+property)).check(check.Options{Workers: 1}, 0)
		require.NoError(t, err)
		require.Equal(t, want, r.Verdict)
		require.False(t, r.Complete)
	}
}

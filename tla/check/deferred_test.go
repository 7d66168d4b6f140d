package check_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/eval"
)

// mail has constraints that exclude states again and again, and variables that
// most steps do not change.
const mail = `---- MODULE M ----
EXTENDS Integers, FiniteSets, TLC
VARIABLES sent, read, clock
N == 1..3
Init == sent = {} /\ read = [i \in N |-> {}] /\ clock = 0
Send(i, j) == sent' = sent \cup {[from |-> i, to |-> j, at |-> clock]} /\ UNCHANGED <<read, clock>>
Read(i) == \E m \in sent : m.to = i /\ m \notin read[i] /\ read' = [read EXCEPT ![i] = @ \cup {m}] /\ UNCHANGED <<sent, clock>>
Tick == clock' = clock + 1 /\ UNCHANGED <<sent, read>>
Next == Tick \/ \E i \in N : Read(i) \/ \E j \in N \ {i} : Send(i, j)
Few == Cardinality(sent) <= 2
Early == clock <= 1
Flat == TLCGet("level") < 5
Known == \A i \in N : read[i] \subseteq sent
Typed == Known /\ (\A m \in sent : m.at <= clock) /\ clock \in 0..2
Unread == \A i \in N : Cardinality(read[i]) < 2
Lost == [][sent \subseteq sent']_sent
Wait(S) == clock' \in S /\ UNCHANGED <<sent, read>>
Wide == Next \/ Wait(-70..2)
Late == clock # -3
Incomplete == Wait(-5..0) \/ clock' = 1
Counting == \E i \in 1..3 : Wait({TLCGet("generated") % 50})
Composed == (Tick \cdot Tick) \/ Wait(-5..0)
====
`

// watcher is a Watcher that does nothing. With it, the search makes all states.
type watcher struct{}

func (watcher) Initial(eval.State)   {}
func (watcher) From(eval.State)      {}
func (watcher) Step(int, eval.State) {}

// TestStatesThatAreNotMade compares searches that make the values of all states
// with searches that do not, and with searches that also pack the states.
func TestStatesThatAreNotMade(t *testing.T) {
	for _, c := range []struct {
		model   string
		verdict check.Verdict
	}{
		{"CONSTRAINTS Few Early INVARIANT Typed", check.OK},
		{"CONSTRAINT Few CONSTRAINT Early INVARIANTS Typed Unread", check.InvariantViolated},
		{"CONSTRAINTS Few Early ACTION_CONSTRAINT Few INVARIANT Typed", check.OK},
		{"CONSTRAINTS Few Early PROPERTY Lost", check.OK},
		{"CONSTRAINTS Few Early Flat INVARIANT Known", check.OK},
		{"CONSTRAINTS Few Early VIEW clock", check.OK},
		{"NEXT Wide CONSTRAINTS Few Early INVARIANT Late", check.InvariantViolated}, // in the third batch
		{"NEXT Incomplete INVARIANT Late", check.InvariantViolated},                 // before the error
		{"NEXT Incomplete", check.SpecFailed},
		{"NEXT Counting", check.OK},
		{"NEXT Composed INVARIANT Late", check.InvariantViolated},
	} {
		t.Run(c.model, func(t *testing.T) {
			if !strings.HasPrefix(c.model, "NEXT") {
				c.model = "NEXT Next " + c.model
			}
			model, err := tla.Load(fstest.MapFS{"M.tla": {Data: []byte(mail)}, "M.cfg": {Data: []byte("INIT Init " + c.model)}}, "M.cfg")
			require.NoError(t, err)
			result := func(o check.Options) *check.Result {
				o.Workers, o.Dir = 1, t.TempDir()
				r, err := check.Run(ctx, check.Of(model.Program), o)
				require.NoError(t, err)
				require.Empty(t, r.TraceNote)
				r.Stats.Duration, r.Stats.Spilled = 0, 0
				return r
			}
			made := result(check.Options{Watch: func() check.Watcher { return watcher{} }})
			require.Equal(t, c.verdict, made.Verdict)
			for _, o := range []check.Options{{}, {Memory: 1 << 12}} {
				got := result(o)
				require.Equal(t, made.Stats, got.Stats)
				require.Equal(t, made.Actions, got.Actions)
				require.Equal(t, made.Warnings, got.Warnings)
				require.Equal(t, made.Verdict, got.Verdict)
				require.Len(t, got.Trace, len(made.Trace))
			}
		})
	}
}

// TestStepsOfManyStates checks a graph whose steps fill several allocations. The
// first state has more steps than fit into one.
func TestStepsOfManyStates(t *testing.T) {
	const ring = `---- MODULE M ----
EXTENDS Integers
VARIABLE x
Next == IF x < 0 THEN x' \in 0..1499 ELSE x' = (x + 1) % 1500
Spec == x = -1 /\ [][Next]_x /\ WF_x(Next)
Settles == <>[](x > 0)
====
`
	model, err := tla.Load(fstest.MapFS{"M.tla": {Data: []byte(ring)}, "M.cfg": {Data: []byte("SPECIFICATION Spec PROPERTY Settles")}}, "M.cfg", tla.WithTemporal())
	require.NoError(t, err)
	r, err := model.Check(ctx, check.Options{Workers: 2})
	require.NoError(t, err)
	require.Equal(t, check.TemporalViolated, r.Verdict)
	require.Greater(t, len(r.Trace), 1500)
	for i := 2; i < len(r.Trace); i++ {
		require.Equal(t, (r.Trace[i-1].State[0].Int()+1)%1500, r.Trace[i].State[0].Int())
	}
}

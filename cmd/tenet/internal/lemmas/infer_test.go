//go:build extended

package lemmas_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/cmd/tenet/internal/lemmas"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/smt"
)

// spec is the body of a module that defines Init, Next and Safe, and the rest
// of its configuration.
type spec struct{ body, config string }

func (s spec) load(t *testing.T, more ...lemmas.Lemma) *tla.Model {
	t.Helper()
	for _, l := range more {
		s.body, s.config = s.body+"\n"+l.Definition, s.config+" INVARIANT "+l.Name
	}
	m, err := tla.Load(fstest.MapFS{
		"M.tla": {Data: []byte("---- MODULE M ----\nEXTENDS Integers, Sequences\n" + s.body + "\n====\n")},
		"M.cfg": {Data: []byte("INIT Init NEXT Next INVARIANT Safe " + s.config)},
	}, "M.cfg")
	require.NoError(t, err)
	return m
}

func (s spec) infer(t *testing.T, prover smt.Options) *lemmas.Result {
	t.Helper()
	r, err := lemmas.Infer(t.Context(), s.load(t), lemmas.Options{Prover: prover})
	require.NoError(t, err)
	return r
}

// requireMinimalProof adds the lemmas to the text of the spec, as a user does.
// The prover must prove it, and refute it if any one lemma is missing.
func (s spec) requireMinimalProof(t *testing.T, r *lemmas.Result, prover smt.Options) {
	t.Helper()
	require.Empty(t, r.Limit)
	require.NotEmpty(t, r.Lemmas)
	require.True(t, r.Proof.Proved)
	proof, err := smt.Prove(t.Context(), s.load(t, r.Lemmas...), prover)
	require.NoError(t, err)
	require.True(t, proof.Proved)
	prover.NoTest = true
	for i, l := range r.Lemmas {
		proof, err := smt.Prove(t.Context(), s.load(t, slices.Delete(slices.Clone(r.Lemmas), i, i+1)...), prover)
		require.NoError(t, err)
		require.Positive(t, proof.Count(smt.Failed), "without %s", l.Definition)
	}
}

func formulas(r *lemmas.Result) (all []string) {
	for _, l := range r.Lemmas {
		all = append(all, l.Name+" == "+l.Formula)
	}
	return all
}

// pipeline needs one lemma for Safe, and another for that lemma.
var pipeline = spec{body: `
VARIABLES a, b, c, d
Init == a = FALSE /\ b = FALSE /\ c = FALSE /\ d = FALSE
Next == a' = TRUE /\ b' = a /\ c' = b /\ d' = c
Safe == d => c`}

func TestInferIgnoresDefinitionsThatTheModelDoesNotUse(t *testing.T) {
	r := pipeline.infer(t, smt.Options{})
	require.Equal(t, []string{"Lemma1 == c => b", "Lemma2 == b => a"}, formulas(r))
	pipeline.requireMinimalProof(t, r, smt.Options{})

	// If it were read, Lemma1 alone would be the shortest answer.
	known := spec{body: pipeline.body + "\n" + `Lemma1 == (b => a) /\ (c => b)`}
	again := known.infer(t, smt.Options{})
	require.Equal(t, []string{"Lemma2 == c => b", "Lemma3 == b => a"}, formulas(again))
	require.Equal(t, r.Atoms, again.Atoms)
}

// growing is a spec without Safe, whose model has a single node.
var growing = spec{`
CONSTANT Node
VARIABLE on
TypeOK == on \subseteq Node
Init == on = {}
Next == \E n \in Node : on' = on \cup {n}
`, "CONSTANT Node = {n1} INVARIANT TypeOK"}

func TestInferFindsViolations(t *testing.T) {
	const counter = "VARIABLE x\nInit == x = 0\nNext == x' = x + 1\n"
	for _, c := range []struct {
		spec
		phase     string // in which it is found
		noTest    bool
		states    int
		constants []smt.Assignment
	}{
		{spec: spec{body: counter + "Safe == x < 3"}, phase: "testing the model", states: 4},
		{spec: spec{body: counter + "Safe == x < 3"}, phase: "sampling reachable states", noTest: true, states: 4},
		{spec: spec{body: counter + "Safe == x < 2500"}, phase: "model checking", states: 2501},
		{
			spec:  spec{growing.body + `Safe == \A m, n \in on : m = n`, growing.config},
			phase: "sampling reachable states", states: 3, constants: []smt.Assignment{{Name: "Node", Value: "{n1, n2}"}},
		},
	} {
		phase := ""
		r, err := lemmas.Infer(t.Context(), c.load(t), lemmas.Options{Prover: smt.Options{NoTest: c.noTest}, Progress: func(line string) { phase = line }})
		require.NoError(t, err, c.body)
		require.Equal(t, c.phase, phase, c.body)
		require.NotNil(t, r.Violation, c.body)
		require.Equal(t, 12, r.Violation.Verdict.ExitCode(), c.body)
		require.Len(t, r.Violation.Trace, c.states, c.body)
		require.Equal(t, c.constants, r.Constants, c.body)
		require.Empty(t, r.Lemmas, c.body)
	}
}

func TestInferIsUndecidedWithoutTheRightPredicate(t *testing.T) {
	even := spec{"VARIABLE x\nInit == x = 0\nNext == x' = x + 2\nSafe == x # 7\nSmall == x < 20", "CONSTRAINT Small"}
	r := even.infer(t, smt.Options{})
	require.Contains(t, r.Limit, "found no inductive invariant")
	require.Nil(t, r.Violation)
	require.Nil(t, r.Proof)
}

func TestInferStopsInEachPhase(t *testing.T) {
	stop := errors.New("stop")
	for _, phase := range []string{"testing the model", "sampling", "evaluating", "2 lemmas of", "testing 2 lemmas", "proving"} {
		ctx, cancel := context.WithCancelCause(t.Context())
		r, err := lemmas.Infer(ctx, pipeline.load(t), lemmas.Options{Prover: smt.Options{Workers: 1}, Progress: func(line string) {
			if strings.HasPrefix(line, phase) {
				cancel(stop)
			}
		}})
		cancel(nil)
		require.NoError(t, err, phase)
		require.Equal(t, "stop", r.Limit, phase)
		require.Nil(t, r.Violation, phase)
		require.Nil(t, r.Proof, phase)
	}
}

func TestInferReportsARefusalBeforeItSearches(t *testing.T) {
	s := spec{body: "VARIABLE x\nRECURSIVE F(_)\nF(n) == IF n = 0 THEN 0 ELSE F(n - 1)\nInit == x = 0\nNext == x' = F(x)\nSafe == x = 0"}
	_, err := lemmas.Infer(t.Context(), s.load(t), lemmas.Options{Progress: func(line string) { require.NotContains(t, line, "sampling") }})
	require.ErrorContains(t, err, "M.tla:")
}

func TestInferProtocols(t *testing.T) {
	sample.Deep(t)
	for name, s := range protocols {
		t.Run(name, func(t *testing.T) {
			r := s.infer(t, smt.Options{})
			t.Log(strings.Join(formulas(r), "\n"))
			s.requireMinimalProof(t, r, smt.Options{})
		})
	}
}

// A set of four is more than the model and its next larger instance have.
func TestInferGrowsTheModelWhileTheProofFails(t *testing.T) {
	sample.Deep(t)
	atMostThree := `Safe == \A a, b, c, d \in on : a \in {b, c, d} \/ b \in {c, d} \/ c = d`
	r := spec{growing.body + atMostThree, growing.config}.infer(t, smt.Options{})
	require.Equal(t, []smt.Assignment{{Name: "Node", Value: "{n1, n2, n3, n4}"}}, r.Constants, r.Limit)
}

// The solver's counterexample has constants that no growth by one element
// reaches.
func TestInferTakesConstantsFromTheSolver(t *testing.T) {
	sample.Deep(t)
	z3, err := smt.NewSolver("z3")
	if err != nil {
		t.Skip(err)
	}
	r := spec{`
CONSTANTS Node, Quorum
ASSUME Quorum \subseteq SUBSET Node
VARIABLE chosen
TypeOK == chosen \subseteq Node
Init == chosen = {}
Next == \E Q \in Quorum : chosen' = Q
Safe == \A m, n \in chosen : m = n`, "CONSTANTS Node = {a} Quorum = {{a}} INVARIANT TypeOK"}.infer(t, smt.Options{Solver: z3})
	require.NotNil(t, r.Violation, r.Limit)
	require.Len(t, r.Constants, 2)
}

var protocols = map[string]spec{
	"untyped variables": {`
CONSTANT P
VARIABLES pc, lock
Init == pc = [p \in P |-> "idle"] /\ lock = FALSE
Go(p, from, to) == pc[p] = from /\ pc' = [pc EXCEPT ![p] = to]
Next == \E p \in P : \/ Go(p, "idle", "got") /\ ~lock /\ lock' = TRUE
                     \/ Go(p, "got", "cs") /\ UNCHANGED lock
                     \/ Go(p, "cs", "idle") /\ lock' = FALSE
Safe == \A p, q \in P : pc[p] = "cs" /\ pc[q] = "cs" => p = q`, "CONSTANT P = {p1, p2}"},

	"quorums and records": {`
CONSTANTS Node, Quorum
ASSUME Quorum \subseteq SUBSET Node /\ \A P, Q \in Quorum : P \cap Q # {}
VARIABLES votes, leaders
TypeOK == votes \subseteq [from : Node, to : Node] /\ leaders \subseteq Node
Init == votes = {} /\ leaders = {}
Vote(n, c) == /\ \A v \in votes : v.from # n
              /\ votes' = votes \cup {[from |-> n, to |-> c]} /\ UNCHANGED leaders
Lead(c) == LET voted(n) == [from |-> n, to |-> c] \in votes IN
           /\ \E Q \in Quorum : \A n \in Q : voted(n)
           /\ leaders' = leaders \cup {c} /\ UNCHANGED votes
Next == \E c \in Node : Lead(c) \/ \E n \in Node : Vote(n, c)
Safe == \A c, d \in leaders : c = d`, "CONSTANTS Node = {a, b, c} Quorum = {{a, b}, {a, c}, {b, c}} INVARIANT TypeOK"},

	"unbounded numbers": {`
CONSTANT P
VARIABLES pc, ticket, next, serving
TypeOK == pc \in [P -> {"idle", "wait", "cs"}] /\ ticket \in [P -> Nat] /\ next \in Nat /\ serving \in Nat
Init == pc = [p \in P |-> "idle"] /\ ticket = [p \in P |-> 0] /\ next = 0 /\ serving = 0
Go(p, from, to) == pc[p] = from /\ pc' = [pc EXCEPT ![p] = to]
Take(p) == Go(p, "idle", "wait") /\ ticket' = [ticket EXCEPT ![p] = next] /\ next' = next + 1 /\ UNCHANGED serving
Enter(p) == Go(p, "wait", "cs") /\ ticket[p] = serving /\ UNCHANGED <<ticket, next, serving>>
Leave(p) == Go(p, "cs", "idle") /\ serving' = serving + 1 /\ UNCHANGED <<ticket, next>>
Next == \E p \in P : Take(p) \/ Enter(p) \/ Leave(p)
Safe == \A p, q \in P : pc[p] = "cs" /\ pc[q] = "cs" => p = q`, "CONSTANT P = {p1, p2} INVARIANT TypeOK"},

	"a queue": {`
CONSTANT Item
VARIABLES sent, queue, received
TypeOK == sent \subseteq Item /\ queue \in Seq(Item) /\ received \subseteq Item
Init == sent = {} /\ queue = <<>> /\ received = {}
Send(x) == x \notin sent /\ sent' = sent \cup {x} /\ queue' = Append(queue, x) /\ UNCHANGED received
Receive == queue # <<>> /\ received' = received \cup {Head(queue)} /\ queue' = Tail(queue) /\ UNCHANGED sent
Next == Receive \/ \E x \in Item : Send(x)
Safe == received \subseteq sent`, "CONSTANT Item = {x1, x2} INVARIANT TypeOK"},
}

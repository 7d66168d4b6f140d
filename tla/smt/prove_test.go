package smt_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func load(t require.TestingT, module, config string) *tla.Model {
	m, err := tla.Load(fstest.MapFS{"M.tla": {Data: []byte(module)}, "M.cfg": {Data: []byte(config)}}, "M.cfg", tla.LeaveOutTemporal())
	require.NoError(t, err)
	return m
}

// election elects at most one leader.
const election = `---- MODULE M ----
EXTENDS Naturals
CONSTANTS Node, Quorum
ASSUME Quorum \subseteq SUBSET Node
ASSUME \A P, Q \in Quorum : P \cap Q # {}
VARIABLES votes, leaders
vars == <<votes, leaders>>
TypeOK == votes \subseteq [from : Node, to : Node] /\ leaders \subseteq Node
Init == votes = {} /\ leaders = {}
Vote(n, c) ==
  /\ \A v \in votes : v.from # n
  /\ votes' = votes \cup {[from |-> n, to |-> c]} /\ UNCHANGED leaders
Lead(c, Q) ==
  /\ \A n \in Q : [from |-> n, to |-> c] \in votes
  /\ c \notin leaders
  /\ leaders' = leaders \cup {c} /\ UNCHANGED votes
Next == \E c \in Node : (\E n \in Node : Vote(n, c)) \/ (\E Q \in Quorum : Lead(c, Q))
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
OneVote == \A v, w \in votes : v.from = w.from => v = w
Elected == \A c \in leaders : \E Q \in Quorum : \A n \in Q : [from |-> n, to |-> c] \in votes
OneLeader == \A c, d \in leaders : c = d
Grows == [][leaders \subseteq leaders']_vars
====`

const electionConfig = `SPECIFICATION Spec
CONSTANTS Node = {a, b, c} Quorum = {{a, b}, {b, c}, {a, c}}
PROPERTY Grows
INVARIANTS TypeOK OneVote Elected OneLeader`

// edited loads the election, with each old text of the module or model replaced by a new one.
func edited(t *testing.T, oldNew ...string) *tla.Model {
	t.Helper()
	for i := 0; i < len(oldNew); i += 2 {
		require.Equal(t, 1, strings.Count(election+electionConfig, oldNew[i]), oldNew[i])
	}
	r := strings.NewReplacer(oldNew...)
	return load(t, r.Replace(election), r.Replace(electionConfig))
}

func failed(r *smt.Result) (names []string) {
	for _, o := range r.Obligations {
		if o.Status != smt.Proved && o.Status != smt.Unchanged {
			names = append(names, fmt.Sprint(o.Status, ": ", o.Name))
		}
	}
	return names
}

// eachSolver runs a test with the prover in Go (nil), Z3 and cvc5.
func eachSolver(t *testing.T, test func(*testing.T, *smt.Solver)) {
	t.Run("go", func(t *testing.T) { test(t, nil) })
	for _, name := range []string{"z3", "cvc5"} {
		t.Run(name, func(t *testing.T) {
			sample.Deep(t)
			s, err := smt.NewSolver(name)
			if err != nil {
				t.Skip(err)
			}
			test(t, s)
		})
	}
}

func TestProve(t *testing.T) {
	theorem := func(text string) []string { return []string{"====", text + "\n===="} }
	for _, c := range []struct {
		name   string
		edit   []string
		failed []string
	}{
		{"as it is", nil, nil},
		{"a missing lemma", []string{"TypeOK OneVote", "TypeOK"}, []string{"failed: Lead preserves OneLeader"}},
		{"a missing assumption", []string{`P \cap Q # {}`, "TRUE"}, []string{"failed: Lead preserves OneLeader"}},
		{"a wrong initial state", []string{"leaders = {}", `leaders \in SUBSET Node`}, []string{"failed: Init implies Elected", "failed: Init implies OneLeader"}},
		{"a wrong step property", []string{`leaders \subseteq leaders'`, `leaders = leaders'`}, []string{"failed: Lead satisfies Grows"}},
		{"a derived lemma", theorem(`THEOREM OneVote /\ Elected => OneLeader`), nil},
		{"a derivation from too little", theorem(`THEOREM OneVote => OneLeader`), []string{"failed: THEOREM OneLeader"}},
		{"a step from too little", theorem(`THEOREM Elected /\ Next => OneLeader'`), []string{"failed: Lead preserves OneLeader"}},
		{"a theorem about behaviors", theorem(`THEOREM Spec => []OneLeader`), nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			eachSolver(t, func(t *testing.T, s *smt.Solver) {
				r, err := smt.Prove(t.Context(), edited(t, c.edit...), smt.Options{Solver: s, NoTest: true})
				require.NoError(t, err)
				require.Equal(t, c.failed, failed(r))
				require.Equal(t, c.failed == nil, r.Proved)
			})
		})
	}
}

func TestCounterexampleIsSmallest(t *testing.T) {
	eachSolver(t, func(t *testing.T, s *smt.Solver) {
		r, err := smt.Prove(t.Context(), edited(t, "TypeOK OneVote", "TypeOK"), smt.Options{Solver: s, Only: "Lead preserves OneLeader"})
		require.NoError(t, err)
		c := r.Obligations[0].Counterexample
		if s == nil {
			require.Nil(t, c)
			return
		}
		// Two nodes and one quorum, of which a member has voted twice.
		require.Equal(t, smt.Assignment{Name: "Node", Value: "{node1, node2}"}, c.Constants[0])
		require.Equal(t, 2, strings.Count(c.Constants[1].Value, "{"))
		require.Equal(t, 2*strings.Count(c.Constants[1].Value, "node"), strings.Count(c.State[0].Value, "from"))
		require.Equal(t, smt.Assignment{Name: "leaders", Value: "{node1, node2}"}, c.Next[1])
	})
}

func TestReachableStatesComeFirst(t *testing.T) {
	r, err := smt.Prove(t.Context(), edited(t, "v.from # n", "TRUE"), smt.Options{})
	require.NoError(t, err)
	require.Equal(t, check.InvariantViolated, r.Test.Verdict)
	require.Equal(t, "OneVote", r.Test.Property)
	require.False(t, r.Inductive)

	r, err = smt.Prove(t.Context(), edited(t, `c \notin leaders`, `c \in leaders`), smt.Options{})
	require.NoError(t, err)
	require.Equal(t, []string{"Lead"}, r.NotTaken)
	require.False(t, r.Inductive)

	r, err = smt.Prove(t.Context(), edited(t, `P \cap Q # {}`, `FALSE`), smt.Options{})
	require.NoError(t, err)
	require.Equal(t, check.AssumptionFalse, r.Test.Verdict, "a contradiction would prove anything")
}

// TestWalksGoDeeper has an error that the breadth-first part of the test cannot reach.
func TestWalksGoDeeper(t *testing.T) {
	m := load(t, `---- MODULE M ----
EXTENDS Naturals
VARIABLES x, noise
TypeOK == x \in 0..9 /\ noise \subseteq 1..20
Init == x = 0 /\ noise = {}
Up == x' = x + 1 /\ UNCHANGED noise
Reset == x' = 0 /\ \E i \in 1..20 : noise' = noise \cup {i}
Next == Up \/ Reset
====`, "INIT Init NEXT Next INVARIANT TypeOK")
	r, err := smt.Prove(t.Context(), m, smt.Options{})
	require.NoError(t, err)
	require.Equal(t, check.InvariantViolated, r.Test.Verdict)
	require.GreaterOrEqual(t, len(r.Test.Trace), 11)
}

func TestCycleIsNamed(t *testing.T) {
	r, err := smt.Prove(t.Context(), edited(t), smt.Options{NoTest: true, Only: "Lead preserves OneLeader"})
	require.NoError(t, err)
	require.Equal(t, "Quorum -> Node (ASSUME.2 at M.tla:5), Node -> Quorum (Elected at M.tla:20)", r.Obligations[0].Cycle)
	require.False(t, r.Inductive, "only a part was tried")

	r, err = smt.Prove(t.Context(), edited(t, " Elected OneLeader", ""), smt.Options{NoTest: true})
	require.NoError(t, err)
	for _, o := range r.Obligations {
		require.Empty(t, o.Cycle, o.Name)
	}
}

func TestInduction(t *testing.T) {
	for _, c := range []struct {
		name, numbers string
		proved        bool
	}{
		{"ByInduction", "Nat", true},
		{"Directly", "Nat", false},
		{"ByInduction", "Int", false}, // all negative numbers may be marked
	} {
		m := load(t, fmt.Sprintf(`---- MODULE M ----
EXTENDS Integers
CONSTANT N
ASSUME N \subseteq %s
VARIABLE marked
TypeOK == marked \subseteq N
Init == marked = {}
Next == UNCHANGED marked
NoLeast == \A i \in marked : \E j \in marked : j < i
None == \A i \in N : i \notin marked
THEOREM %s == NoLeast => None
====`, c.numbers, c.name), "INIT Init NEXT Next CONSTANT N = {0} INVARIANTS TypeOK NoLeast None")
		timeout := 100 * time.Millisecond // the false ones have only infinite counterexamples
		if c.proved {
			timeout = time.Minute
		}
		r, err := smt.Prove(t.Context(), m, smt.Options{Timeout: timeout})
		require.NoError(t, err)
		require.Equal(t, c.proved, r.Proved, "%v", c)
	}
}

func TestCertificates(t *testing.T) {
	searched := func(m *tla.Model, stored smt.Certificates) (r *smt.Result, names []string) {
		r, err := smt.Prove(t.Context(), m, smt.Options{Certificates: stored, NoTest: true})
		require.NoError(t, err)
		for _, o := range r.Obligations {
			if o.Searched {
				names = append(names, o.Name)
			}
		}
		return r, names
	}
	r, _ := searched(edited(t), nil)
	stored, err := smt.ParseCertificates(strings.ReplaceAll(r.Certificates(), "\n", "\r\n"))
	require.NoError(t, err)
	_, names := searched(edited(t), stored)
	require.Empty(t, names)

	r, _ = searched(edited(t, "v.from # n", "v.from # c"), stored)
	require.Equal(t, []string{"failed: Vote preserves OneVote"}, failed(r), "the certificate is for other rules")

	stored["Lead preserves OneLeader"] = "%goal;"
	r, names = searched(edited(t), stored)
	require.True(t, r.Proved)
	require.Equal(t, []string{"Lead preserves OneLeader"}, names)

	_, err = smt.ParseCertificates("a\tb\nc\n")
	require.ErrorContains(t, err, "line 2")
}

func TestWeaken(t *testing.T) {
	all, err := smt.Weaken(t.Context(), edited(t), smt.Options{}) // Next nests quantifiers
	require.NoError(t, err)
	require.Equal(t, []smt.Weakening{
		{Definition: "Vote", Place: "M.tla:11", Text: `\A v \in votes : v.from # n`, Status: smt.Failed, Obligation: "Vote preserves OneVote"},
		{Definition: "Lead", Place: "M.tla:14", Text: `\A n \in Q : [from |-> n, to |-> c] \in votes`, Status: smt.Failed, Obligation: "Lead preserves Elected"},
		{Definition: "Lead", Place: "M.tla:15", Text: `c \notin leaders`, Status: smt.Proved},
	}, all)
}

func TestExponentialDefinitions(t *testing.T) {
	sample.Deep(t)
	module := "---- MODULE M ----\nVARIABLE x\nD0 == x\n"
	for i := range 40 {
		module += fmt.Sprintf("D%d == D%d <=> D%[2]d\n", i+1, i)
	}
	m := load(t, module+"Inv == x \\in BOOLEAN /\\ D40\nInit == x = TRUE\nNext == x' = x\n====", "INIT Init NEXT Next INVARIANT Inv")
	_, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true})
	require.ErrorContains(t, err, "the definitions expand to more than")
}

func TestProveErrors(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"TypeOK OneVote", "OneVote", "the variable votes has no type"},
		{"INVARIANTS TypeOK OneVote Elected OneLeader", "", "has no INVARIANT"},
		{"{[from |-> n, to |-> c]}", "{[from |-> n]}", "M.tla:12:6: votes may get a value outside its type"},
		{`leaders \subseteq Node`, `leaders \subseteq [Node -> Node]`, "is not a type of first order"},
		{`leaders \subseteq Node`, `leaders \subseteq leaders`, "the type of leaders depends on itself"},
	} {
		t.Run(c.want, func(t *testing.T) {
			_, err := smt.Prove(t.Context(), edited(t, c.old, c.new), smt.Options{})
			require.ErrorContains(t, err, c.want)
		})
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := smt.Prove(ctx, edited(t), smt.Options{NoTest: true})
	require.ErrorIs(t, err, context.Canceled)
}

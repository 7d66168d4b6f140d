//go:build extended

package proof_test

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/spec/paxos/proof"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/smt"
)

// subject is a specification and its proof.
type subject struct {
	rules, proof string // names of modules
	load         func(fs.FS) (*smt.Induction, error)
}

var (
	paxos    = subject{"Paxos", "PaxosProof", proof.Paxos}
	register = subject{"RegisterRules", "RegisterProof", proof.Register}
	subjects = []subject{paxos, register}
)

// theory translates the specification. Some text of the rules may be replaced.
func (s subject) theory(t *testing.T, replace ...string) *smt.Theory {
	t.Helper()
	files := modules(t)
	name := "paxos/" + s.rules + ".tla"
	text := string(files[name].Data)
	for pair := range slices.Chunk(replace, 2) {
		require.Equal(t, 1, strings.Count(text, pair[0]), "%s has it once: %s", name, pair[0])
		text = strings.Replace(text, pair[0], pair[1], 1)
	}
	files[name].Data = []byte(text)
	in, err := s.load(files)
	require.NoError(t, err)
	th, err := in.Theory()
	require.NoError(t, err)
	return th
}

// modules returns the modules that the proofs need, and others.
func modules(t *testing.T) fstest.MapFS {
	t.Helper()
	files := fstest.MapFS{}
	for _, folder := range []string{"paxos", "abstract"} {
		names, err := fs.Glob(spec.Files, folder+"/*.tla")
		require.NoError(t, err)
		for _, name := range names {
			text, err := fs.ReadFile(spec.Files, name)
			require.NoError(t, err)
			files[name] = &fstest.MapFile{Data: text}
		}
	}
	return files
}

// solver finds a solver, or skips the test.
func solver(t *testing.T) *smt.Solver {
	t.Helper()
	s, err := smt.FindSolver()
	if err != nil {
		t.Skip(err)
	}
	return s
}

// TestProofs lets the solver prove that the rules are safe. Each query has a
// subtest of its own.
func TestProofs(t *testing.T) {
	sample.Deep(t)
	for _, s := range subjects {
		t.Run(s.proof, func(t *testing.T) {
			th := s.theory(t)
			solver := solver(t)
			answers, err := solver.Ask(t.Context(), th, th.Queries...)
			require.NoError(t, err)
			for i, q := range th.Queries {
				t.Run(q.Name, func(t *testing.T) { require.Equal(t, q.Want, answers[i], "%s", solver) })
			}
		})
	}
}

// TestWrongRules checks that the solver finds a counterexample if the rules have
// a mistake.
func TestWrongRules(t *testing.T) {
	sample.Deep(t)
	for _, c := range []struct {
		name        string
		of          subject
		rule, wrong string
		query       string
	}{
		{"quorums need not meet", paxos, `P \cap Q # {}`, `TRUE`, "Phase2a preserves ProposalsAreSafe"},
		{"a proposer needs no promises", paxos, `promised[a] >= b`, `TRUE`, "Phase2a preserves ProposalsAreSafe"},
		{"a proposer ignores votes", paxos, `\/ votes = {}`, `\/ TRUE`, "Phase2a preserves ProposalsAreSafe"},
		{"a proposer takes the lowest vote", paxos, `d <= c`, `d >= c`, "Phase2a preserves ProposalsAreSafe"},
		{"a proposer proposes twice in a ballot", paxos, `/\ proposed[b] = 0`, ``, "Phase2a preserves ProposalsAreSafe"},
		{"an acceptor votes below its promise", paxos, `/\ promised[a] <= b`, ``, "Phase2b preserves ProposalsAreSafe"},
		{"an acceptor votes for nothing", paxos, "Phase2b(a, b, c) ==\n    /\\ proposed[b] # 0", `Phase2b(a, b, c) ==`, "Phase2b preserves VotesAreProposed"},
		{"an acceptor takes back a promise", paxos, `/\ b > promised[a]`, ``, "Phase1b preserves ProposalsAreSafe"},
		{"the invariant does not say that votes are for proposals", paxos, `proposed[b] # 0 /\ b <= promised[a]`, `b <= promised[a]`, "the invariant implies Agreement"},
		{"the invariant does not say that proposals are safe", paxos, `VotesAreProposed /\ ProposalsAreSafe`, `VotesAreProposed`, "the invariant implies Agreement"},

		{"a proposer forgets changes", register, `v \in Later[proposed[`, `v \in Values \ Later[proposed[`, "Change preserves ProposalsGrow"},
		{"a proposer counts itself without a promise", register, `promised'[a] >= b`, `(promised'[a] >= b \/ promised[a] = 0)`, "Change preserves ProposalsGrow"},
		{"what contains a change may be without those before it", register, `v \in Later[u] /\ w \in Later[v] => w \in Later[u]`, `TRUE`, "Change preserves ProposalsGrow"},
	} {
		t.Run(c.name, func(t *testing.T) {
			th := c.of.theory(t, c.rule, c.wrong)
			i := slices.IndexFunc(th.Queries, func(q smt.Query) bool { return q.Name == c.query })
			require.GreaterOrEqual(t, i, 0, "%s", c.query)
			answers, err := solver(t).Ask(t.Context(), th, th.Queries[i].Counterexample())
			require.NoError(t, err)
			require.Equal(t, []smt.Answer{smt.Sat}, answers, "%s", c.query)
		})
	}
}

// TestImpossibleRule checks that the solver says so if an action can never
// happen: then it proves what is asked of this action, which says nothing.
func TestImpossibleRule(t *testing.T) {
	sample.Deep(t)
	th := paxos.theory(t, `/\ b > promised[a]`, `/\ b > promised[a] /\ b < promised[a]`)
	answers, err := solver(t).Ask(t.Context(), th, th.Queries...)
	require.NoError(t, err)
	var other []string
	for i, q := range th.Queries {
		if answers[i] != q.Want {
			other = append(other, q.Name)
		}
	}
	require.Equal(t, []string{"Phase1b is possible"}, other)
}

// bounds are those of a small model, in which all pairs of states are judged.
type bounds struct {
	of                                            subject
	name, acceptors, phase1, phase2, values, last string
}

var (
	ballots = bounds{paxos, "ballots", "{1}", "{{1}}", "{{1}}", "{1}", "3"}
	small   = []bounds{
		{paxos, "quorums", "{1, 2}", "{{1}, {2}}", "{{1, 2}}", "{1}", "2"},
		ballots,
		{paxos, "values", "{1}", "{{1}}", "{{1}}", "{1, 2}", "2"},
		{register, "states", "{1}", "{{1}}", "{{1}}", "{1, 2}", "2"},
	}
)

// model loads the specification within bounds. All states of the right types are
// initial. Those of a register only if votes are for proposals: Later has
// nothing for the others. State 2 of a register contains state 1.
func (b bounds) model(t *testing.T) *tla.Model {
	t.Helper()
	definitions := []string{"---- MODULE MC ----", "EXTENDS " + b.of.proof, "Phase1 == " + b.phase1, "Phase2 == " + b.phase2, "Above == [v \\in Values |-> v..2]"}
	config := []string{"CONSTANTS", "Acceptors = " + b.acceptors, "Phase1Quorums <- Phase1", "Phase2Quorums <- Phase2", "Values = " + b.values, "Last = " + b.last}
	start := "TypeOK"
	if b.of.rules == register.rules {
		start += ` /\ VotesAreProposed`
		config = append(config, "Later <- Above")
	}
	files := modules(t)
	files["paxos/MC.tla"] = &fstest.MapFile{Data: []byte(strings.Join(append(definitions, "Start == "+start, "===="), "\n"))}
	files["paxos/MC.cfg"] = &fstest.MapFile{Data: []byte(strings.Join(append(config, "INIT Start", "NEXT Next"), "\n"))}
	m, err := tla.Load(files, "paxos/MC.cfg", tla.WithLibrary("abstract"))
	require.NoError(t, err)
	return m
}

// TestTranslation checks that the formulas which the solver gets mean what the
// specification says.
func TestTranslation(t *testing.T) {
	sample.Deep(t)
	for _, b := range small {
		t.Run(b.name, func(t *testing.T) {
			c, err := b.of.theory(t).Compare(b.model(t))
			require.NoError(t, err)
			for name, count := range c.True {
				require.Positive(t, count, name)
			}
			t.Logf("equal in all %d states and all %d pairs of them", c.States, c.Steps)
		})
	}
}

// TestWrongTranslation checks that TestTranslation would find a difference.
func TestWrongTranslation(t *testing.T) {
	sample.Deep(t)
	model := ballots.model(t)
	for _, c := range []struct{ formula, rule, wrong string }{
		{"Phase1b", `b > promised[a]`, `b >= promised[a]`},
		{"Phase2a", `d <= c`, `d >= c`},
		{"Phase2a", `c < b /\ \E`, `c <= b /\ \E`},
		{"Phase2b", `/\ b <= c`, `/\ b = c`},
		{"ProposalsAreSafe", `\/ promised[a] <= b`, `\/ promised[a] < b`},
	} {
		t.Run(c.wrong, func(t *testing.T) {
			_, err := paxos.theory(t, c.rule, c.wrong).Compare(model)
			require.ErrorContains(t, err, c.formula+": the translation is")
		})
	}
}

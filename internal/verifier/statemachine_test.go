package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

// A stock never has a negative count.
const (
	stockCode = `package generated

type item struct{ count int }

type Stock struct {
	items map[string]*item
	log   []string // the invariant does not depend on it
}

func NewStock() *Stock { return &Stock{items: map[string]*item{"": {3}}} }

func (s *Stock) Take(name string) {
	if i := s.items[name]; i != nil && i.count > 0 {
		i.count--
	}
}

func (s *Stock) TakeTwo(name string) { s.Take(name); s.Take(name) }
func (s *Stock) Count(name string) int { return s.items[name].count }
func (s *Stock) Log() []string { return s.log }
`
	stockProof = generatedStart + `
type ghost struct{ calls bool }

//proof:invariant
func invariant(s *Stock, _ *ghost) {
	proof.Every(func(name string) { proof.Assert("no count is negative", s.items[name] == nil || s.items[name].count >= 0) })
}

//proof:initial NewStock
func starts(*ghost) { NewStock() }

//proof:transition (*Stock).Take
func takes(s *Stock, name string, g *ghost) {
	// before
	s.Take(name)
	g.calls = true
	// after
}
`
)

// stock returns the package with some texts replaced, in pairs of old and new.
func stock(t *testing.T, more string, replacements ...string) symbolic.Source {
	t.Helper()
	dir, edits := filepath.Join(root(t), generated), strings.NewReplacer(replacements...)
	return symbolic.Source{Dir: root(t), Package: generated, Overlay: map[string][]byte{
		filepath.Join(dir, "code.go"):  []byte(edits.Replace(stockCode) + more),
		filepath.Join(dir, "proof.go"): []byte(edits.Replace(stockProof)),
	}}
}

func proveAll(t *testing.T, s symbolic.Source) *symbolic.Report {
	t.Helper()
	report, err := load(t, s).Prove(t.Context(), symbolic.Options{Limit: symbolic.DefaultLimit / 20, Failures: 99})
	require.NoError(t, err)
	return report
}

func TestEachFlawOfAStateMachineFails(t *testing.T) {
	require.Empty(t, proveAll(t, stock(t, "")).Failures)
	for _, test := range []struct{ old, flaw, want string }{
		{"{3}", "{-3}", "starts: no count is negative"},
		{"i.count > 0", "i.count >= 0", "takes: no count is negative"},
		{"// after", `proof.Assume("too late", name == "")`, "takes: Assume is only"},
		{"// before", `proof.Given(func() { proof.Assert("hidden", name == "") })`, "takes: Given is only in lemmas"},
		{"// before", `for name != "" {}`, "takes: the verifier cannot execute this: a loop that may not end"},
		{"// before", `name = ""`, "takes must pass its arguments on unchanged"},
		{"// after", `delete(s.items, name)`, "takes: a proof writes only ghost state"},
		{"// after", `s.TakeTwo(name)`, "takes: a proof does not call the code under proof"},
		{"//proof:invariant", "//proof:outside (*Stock).Count it only reads\n//proof:invariant", "closure: remove //proof:outside (*Stock).Count"},
	} {
		failures := proveAll(t, stock(t, "", test.old, test.flaw)).Failures
		require.NotEmpty(t, failures, test.flaw)
		require.Contains(t, failures[0].String(), test.want)
	}
}

func TestAContractListsTheGhostStateThatItsFunctionUpdates(t *testing.T) {
	const code = "func outer() { inner() }\nfunc inner() {}"
	const steps = `
//proof:around inner
func notes(g *ghost) {
	g.calls = true
	inner()
}

//proof:contract outer
func calls(g *ghost) {
	proof.Assert("there is ghost state", g != nil)
	proof.Modifies(FRAME)
	outer()
}

//proof:invariant`
	failures := func(frame string) []symbolic.Failure {
		return proveAll(t, stock(t, code, "//proof:invariant", strings.Replace(steps, "FRAME", frame, 1))).Failures
	}
	require.Empty(t, failures("&g.calls"))
	unlisted := failures("")
	require.NotEmpty(t, unlisted)
	require.Contains(t, unlisted[0].Name, "Modifies of calls lists")
}

func TestEachWayToChangeAStateIsFound(t *testing.T) {
	writers := map[string]string{
		"(*Stock).Sets":          `func (s *Stock) Sets() { s.items[""].count = -1 }`,
		"(*Stock).Adds":          `func (s *Stock) Adds() { s.items["a"] = &item{-1} }`,
		"(*Stock).Deletes":       `func (s *Stock) Deletes() { delete(s.items, "") }`,
		"(*Stock).Replaces":      `func (s *Stock) Replaces() { *s = Stock{} }`,
		"(*Stock).PassesAField":  `func (s *Stock) PassesAField() { lower(&s.items[""].count) }; func lower(n *int) { *n-- }`,
		"(*Stock).ReturnsAField": `func (s *Stock) ReturnsAField() *int { return &s.items[""].count }`,
		"(*Stock).ReturnsTheMap": `func (s *Stock) ReturnsTheMap() map[string]*item { return s.items }`,
		"(*Stock).Boxes":         `func (s *Stock) Boxes() any { return s.items }`,
		"(*Stock).Keeps":         `var kept *item; func (s *Stock) Keeps() { kept = s.items[""] }`,
		"(*Stock).Yields":        `func (s *Stock) Yields(f func(map[string]*item)) { f(s.items) }`,
		"(*Stock).Defers":        `func (s *Stock) Defers() { defer clear(s.items) }`,
		"(*Stock).Closes":        `func (s *Stock) Closes() func() { return func() { s.items[""].count-- } }`,
		"(Stock).OfACopy":        `func (s Stock) OfACopy() { s.items[""].count-- }`,
		"(Shop).Sells":           `type Shop struct{ s *Stock }; func (p Shop) Sells() { p.s.items[""].count-- }`,
		"Unboxes":                `func Unboxes(s any) { s.(*Stock).items[""].count-- }`,
		"NewDebts":               `func NewDebts() *Stock { return &Stock{items: map[string]*item{"": {-1}}} }`,
		"init":                   `var Hook = func(s *Stock) { s.items[""].count-- }`,
	}
	var code string
	var want, got []string
	for name, text := range writers {
		code += text + "\n"
		want = append(want, name+" may change the state, or hand out its memory")
	}
	for _, f := range proveAll(t, stock(t, code)).Failures {
		got = append(got, f.Name)
	}
	require.ElementsMatch(t, want, got)

	listed := proveAll(t, stock(t, writers["(*Stock).Sets"], "//proof:invariant", "//proof:outside (*Stock).Sets which nobody calls\n//proof:invariant"))
	require.Empty(t, listed.Failures)
	require.Equal(t, []string{"outside the proof: `(*Stock).Sets`, which nobody calls"}, listed.Assumptions())
}

func TestBadStateMachines(t *testing.T) {
	for _, test := range []struct{ old, flaw, want string }{
		{"//proof:initial NewStock", "", "needs one //proof:invariant, and a //proof:initial"},
		{"log   []string", "log, Open []string", "other packages may change the field Open"},
		{"// before", `if name == "" { return }`, "may return without calling (*Stock).Take"},
		{"type item struct{ count int }", "type item struct{ count int; flag *struct{ calls bool } }", "the ghost state has the type of a part of the state"},
		{"func starts(*ghost)", "func starts()", "expected the parameters of NewStock"},
		{"*Stock { return &Stock{items: map[string]*item{\"\": {3}}} }", "(*Stock, *item) { return nil, nil }", "may share memory of the state"},
	} {
		_, err := symbolic.Load(t.Context(), stock(t, "", test.old, test.flaw, "{3}", "{count: 3}"))
		require.ErrorContains(t, err, test.want)
	}
}

package prooftest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/walk"
)

// Coverage runs the theorems in several systems, and notes what they evaluate.
type Coverage struct{ monitors []*Monitor }

func (c *Coverage) attach(t *testing.T, system *explore.System, o Options) *Monitor {
	t.Helper()
	m, err := NewMonitor(o)
	if err != nil {
		t.Fatal(err)
	}
	system.Monitor, system.Properties = m, nil
	c.monitors = append(c.monitors, m)
	return m
}

// Search follows each transition of a bounded system.
func (c *Coverage) Search(t *testing.T, system *explore.System, o Options) {
	t.Helper()
	m := c.attach(t, system, o)
	result, err := exhaustive.CheckMonitor(t.Context(), system, exhaustive.Options{})
	if err != nil {
		t.Fatal(err)
	}
	failOn(t, system, result.Violation)
	if !result.Complete {
		t.Fatalf("%s: the search is incomplete: %s", system.Name, result.Limit)
	}
	t.Logf("%s: %d states, %d steps", system.Name, result.Distinct, m.Steps)
}

// Simulate follows random runs with faults.
func (c *Coverage) Simulate(t *testing.T, system *explore.System, o Options, w walk.Options) {
	t.Helper()
	m := c.attach(t, system, o)
	w.Workers, w.Bound = 1, time.Second // no liveness is checked
	totals, err := walk.Many(t.Context(), func() *explore.System { return system }, w)
	if err != nil {
		t.Fatal(err)
	}
	if totals.Violation != nil {
		failOn(t, system, &totals.Violation.Violation)
	}
	t.Logf("%s: %d runs, %d steps", system.Name, totals.Runs, m.Steps)
}

func failOn(t *testing.T, system *explore.System, v *explore.Violation) {
	t.Helper()
	if v == nil {
		return
	}
	for _, transition := range v.Run.Transitions {
		t.Log(transition.Step)
	}
	t.Fatalf("%s: %v", system.Name, v)
}

// Check fails unless the runs have evaluated each assumption and applied each rule
// of the proof in the current directory, except for the given ones.
func (c *Coverage) Check(t *testing.T, unreached ...string) {
	t.Helper()
	assumptions, rules := claimed(t)
	for _, name := range slices.Concat(assumptions, rules) {
		reached := slices.ContainsFunc(c.monitors, func(m *Monitor) bool { return m.Assumed[name]+m.Applied[name] > 0 })
		if excused := slices.Contains(unreached, name); reached == excused {
			t.Errorf("%q: reached is %t, expected %t", name, reached, !excused)
		}
	}
	if len(assumptions) == 0 || len(rules) == 0 {
		t.Errorf("found %d assumptions and %d rules in proof*.go, expected some of each", len(assumptions), len(rules))
	}
}

// claimed returns the texts of proof.Assume and the rules of proof.Rule.
func claimed(t *testing.T) (assumptions, rules []string) {
	t.Helper()
	for _, call := range textsOf(t, "proof*.go", "Rule") {
		rule, _, _ := strings.Cut(call, "(")
		rules = append(rules, rule)
	}
	return textsOf(t, "proof*.go", "Assume"), rules
}

// textsOf returns the first argument of each call of a function in some files.
func textsOf(t *testing.T, pattern, function string) (texts []string) {
	t.Helper()
	constants, first := map[string]ast.Expr{}, map[string][]ast.Expr{}
	names, _ := filepath.Glob(pattern) // the pattern is valid
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.ValueSpec); ok && len(spec.Values) == 1 {
				constants[spec.Names[0].Name] = spec.Values[0]
			} else if call, ok := node.(*ast.CallExpr); ok && len(call.Args) > 0 {
				if f, ok := call.Fun.(*ast.SelectorExpr); ok {
					first[f.Sel.Name] = append(first[f.Sel.Name], call.Args[0])
				}
			}
		}
	}
	for _, e := range first[function] {
		texts = append(texts, constant(e, constants))
	}
	return texts
}

func constant(e ast.Expr, constants map[string]ast.Expr) (text string) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ = strconv.Unquote(e.Value) // the compiler has accepted it
	case *ast.Ident:
		text = constant(constants[e.Name], constants)
	case *ast.BinaryExpr:
		text = constant(e.X, constants) + constant(e.Y, constants)
	}
	return text
}

package replicatedtest_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"io"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

type anySimulation = replicatedtest.Simulation[rsm.StateMachine]

// verdict is a test that also records its warnings.
type verdict struct {
	failing
	warnings string
}

func (v *verdict) Logf(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); strings.Contains(text, "warning") {
		v.warnings += text
	}
}

func verdictOf(t *testing.T, f func(testing.TB)) *verdict {
	v, done := &verdict{failing: failing{TB: t}}, make(chan struct{})
	go func() {
		defer close(done)
		f(v)
	}()
	<-done
	return v
}

func checked(t *testing.T, s anySimulation) *verdict {
	return verdictOf(t, func(t testing.TB) { replicatedtest.Check(t, s) })
}

func replayed(t *testing.T, s anySimulation, steps []replicatedtest.Step) string {
	return verdictOf(t, func(t testing.TB) { replicatedtest.Replay(t, s, steps) }).message
}

// pasted reads the Go code at the end of a report.
func pasted(t *testing.T, report string) []replicatedtest.Step {
	t.Helper()
	_, code, found := strings.Cut(report, "paste this into a test:\n")
	require.True(t, found, report)
	call, err := parser.ParseExpr(code)
	require.NoError(t, err, code)
	var steps []replicatedtest.Step
	for _, element := range call.(*ast.CallExpr).Args[2].(*ast.CompositeLit).Elts {
		var step replicatedtest.Step
		for _, field := range element.(*ast.CompositeLit).Elts {
			switch pair := field.(*ast.KeyValueExpr); pair.Key.(*ast.Ident).Name {
			case "Command":
				step.Command, err = strconv.Unquote(pair.Value.(*ast.BasicLit).Value)
				require.NoError(t, err)
			case "Index":
				step.Index = uint64(valueOfConstant(t, pair.Value))
			case "Wait":
				step.Wait = valueOfConstant(t, pair.Value)
			}
		}
		steps = append(steps, step)
	}
	return steps
}

// valueOfConstant evaluates sums and products of integers and units of time.
func valueOfConstant(t *testing.T, e ast.Expr) time.Duration {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return map[string]time.Duration{"Hour": time.Hour, "Minute": time.Minute, "Second": time.Second, "Millisecond": time.Millisecond}[e.Sel.Name]
	case *ast.BinaryExpr:
		if e.Op.String() == "+" {
			return valueOfConstant(t, e.X) + valueOfConstant(t, e.Y)
		}
		return valueOfConstant(t, e.X) * valueOfConstant(t, e.Y)
	}
	n, err := strconv.Atoi(e.(*ast.BasicLit).Value)
	require.NoError(t, err)
	return time.Duration(n)
}

// tally counts names. Its commands are "add NAME", "drop NAME" and "first". flaw names its
// one mistake.
type tally struct {
	rsm.LogView
	flaw   string
	Counts map[string]int
	Adds   int
	Last   time.Time
}

func tallies(flaw string) anySimulation {
	return anySimulation{
		App: func() rsm.StateMachine { return &tally{flaw: flaw, Counts: map[string]int{}} },
		Command: func(r *rand.Rand) string {
			return []string{"add a", "add b", "drop a", "drop b", "first"}[r.IntN(5)]
		},
		Steps: 500,
	}
}

func (y *tally) Apply(index uint64, command string) string {
	verb, name, _ := strings.Cut(command, " ")
	switch verb {
	case "add":
		if y.flaw == "time" && y.Adds > 0 && y.LogTime(index).Sub(y.Last) > time.Hour || y.flaw == "index" && index == 17 {
			panic("an injected bug")
		}
		y.Last = y.LogTime(index)
		y.Counts[name]++
		y.Adds++
		return strconv.Itoa(y.Adds)
	case "drop":
		if y.flaw == "counts refusals" {
			y.Adds++
		}
		if y.Counts[name] == 0 {
			return "refused"
		}
		delete(y.Counts, name)
		return "dropped"
	}
	first := ""
	for name := range y.Counts {
		if first == "" || name < first && y.flaw != "map order" {
			first = name
		}
	}
	return first
}

func (y *tally) Snapshot() io.WriterTo {
	switch y.flaw {
	case "view":
		return y
	case "nil snapshot":
		return nil
	case "failed snapshot":
		return rsm.FailedSnapshot(io.ErrShortWrite)
	}
	var b bytes.Buffer
	_, _ = y.WriteTo(&b)
	return &b
}

func (y *tally) WriteTo(w io.Writer) (int64, error) {
	saved := *y
	if y.flaw == "omitted" {
		saved.Adds = 0
	}
	text, _ := json.Marshal(saved)
	n, err := w.Write(text)
	return int64(n), err
}

func (y *tally) Restore(r io.Reader) error {
	if y.flaw == "unread" {
		return nil
	}
	if y.flaw != "merge" {
		clear(y.Counts)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	err = json.Unmarshal(text, y)
	if y.flaw == "nil map" && len(y.Counts) == 0 {
		y.Counts = nil
	}
	return err
}

// echo counts its commands, and shows them to a function.
type echo struct {
	replicated.Value[int]
	show func(command string)
}

func (e *echo) Apply(_ uint64, command string) string {
	e.show(command)
	e.State++
	return ""
}

func echoes(command string, show func(string)) anySimulation {
	return anySimulation{App: func() rsm.StateMachine { return &echo{show: show} }, Command: func(*rand.Rand) string { return command }}
}

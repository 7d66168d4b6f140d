//go:build extended

package smt_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/smt"
)

// TestRandomSpecs proves random whole specifications, without the test on
// reachable states. The model checker must find no failure in one that is proved,
// for sets of 0 to 3 elements and numbers from 0 to 3, as far as these satisfy the
// ASSUMEs and Result.Assumed.
func TestRandomSpecs(t *testing.T) {
	count := 20
	if sample.Full() {
		count = 250
	}
	t.Run("go", func(t *testing.T) { proveRandomSpecs(t, nil, 0, count) })
	t.Run("z3", func(t *testing.T) {
		sample.Deep(t)
		s, err := smt.NewSolver("z3")
		if err != nil {
			t.Skip(err)
		}
		proveRandomSpecs(t, s, 1, count/12)
	})
}

// Bounds of the model checker.
const (
	maxLevels, maxStates = 4, 100 // at each size
	// The combinations of sizes that are tried, if there are more. Those of a
	// specification that is not proved serve only the counts of outcomes.
	maxSizes, maxSizesIfNotProved = 32, 6
)

// Outcomes of a random specification.
const (
	refused        = "refused"
	proved         = "proved"
	faultyInModel  = "faulty at the model's size"
	faultyAtOthers = "faulty only at other sizes"
	notProved      = "not proved, without a fault at a small size"
)

func proveRandomSpecs(t *testing.T, solver *smt.Solver, stream uint64, count int) {
	outcomes := map[string]int{}
	// The test says something only if many are proved, and many would be if the
	// prover looked only at the model.
	for i := 0; i < count || min(outcomes[proved], outcomes[faultyAtOthers]) < count/6; i++ {
		require.Less(t, i, 3*count, outcomes)
		w := &writer{Rand: rand.New(rand.NewPCG(sample.Seed(t), stream<<32|uint64(i)))}
		s := w.spec(func(s randomSpec) bool {
			c := newSubject(t, s)
			return c.failure(c.compile(c.config(c.sizes[0], false))) == ""
		})
		c := newSubject(t, s)
		w.Shuffle(len(c.sizes)-1, func(i, j int) { c.sizes[i+1], c.sizes[j+1] = c.sizes[j+1], c.sizes[i+1] })
		outcomes[c.outcome(solver)]++
	}
	t.Log(outcomes)
}

// subject is a random specification under test.
type subject struct {
	randomSpec
	t     *testing.T
	text  string
	spec  *semantic.Spec
	sizes []string
}

func newSubject(t *testing.T, s randomSpec) *subject {
	text := s.module()
	spec, err := tla.LoadModule(fstest.MapFS{"M.tla": {Data: []byte(text)}}, "M.tla")
	require.NoError(t, err, text)
	return &subject{s, t, text, spec, sizes(text)}
}

func (c *subject) compile(text string) *tla.Model {
	parsed, err := config.Parse("M.cfg", []byte(text))
	require.NoError(c.t, err, text)
	m, err := tla.Compile(c.spec, parsed)
	require.NoError(c.t, err, "%s\n%s", text, c.text)
	return m
}

// outcome proves the specification, and compares the result with the model checker.
func (c *subject) outcome(solver *smt.Solver) string {
	m := c.compile(c.config(c.sizes[0], true))
	r := c.prove(m, solver)
	if r == nil {
		return refused
	}
	if r.Inductive && c.contradictory {
		require.True(c.t, slices.ContainsFunc(r.Assumed, isConsistency), "proved from a contradiction:\n%s", c.text)
	}
	// A replacement that is a subset in the model only bounds the test.
	replace := []bool{false}
	if c.replaced != "" && !holds(m, `Replacement \subseteq 0..2`) {
		replace = append(replace, true)
	}
	most := maxSizesIfNotProved
	if r.Inductive {
		most = maxSizes
	}
	for i, values := range c.sizes[:min(most, len(c.sizes))] {
		for _, replace := range replace {
			text := c.config(values, replace) + c.claims(r)
			m := c.compile(text)
			failure := c.failure(m)
			if failure == "" || !c.satisfies(m, r) || isExcused(failure, r) {
				continue
			}
			require.False(c.t, r.Inductive, "proved, but %s\n%s\n%s", failure, text, c.text)
			if i == 0 {
				return faultyInModel
			}
			return faultyAtOthers
		}
	}
	if r.Inductive {
		return proved
	}
	return notProved
}

// prove returns nil if the specification has no translation. The prover in Go ends
// at the first obligation that it does not prove. A solver goes on, and so also
// builds a counterexample.
func (c *subject) prove(m *tla.Model, solver *smt.Solver) *smt.Result {
	defer func() {
		if r := recover(); r != nil {
			c.t.Log(c.text)
			panic(r)
		}
	}()
	ctx, cancel := context.WithTimeout(c.t.Context(), 2*time.Second)
	defer cancel()
	r, err := smt.Prove(ctx, m, smt.Options{Solver: solver, NoTest: true, Workers: 1, Timeout: 150 * time.Millisecond, Decided: func(o smt.Obligation) {
		if o.Status == smt.Undecided || o.Status == smt.Failed && solver == nil {
			cancel()
		}
	}})
	if r != nil && ctx.Err() == nil {
		require.NoError(c.t, err, c.text)
	}
	return r
}

// claims returns a PROPERTY for each THEOREM that a result does not exclude.
func (c *subject) claims(r *smt.Result) (text string) {
	for i := range c.theorems {
		if !strings.Contains(strings.Join(slices.Concat(r.NotProved, r.LeftOut), " "), fmt.Sprint("Theorem", i)) {
			text += fmt.Sprint(" PROPERTY Claim", i)
		}
	}
	return text
}

// failure returns what the model checker finds within its bounds, or "".
func (c *subject) failure(m *tla.Model) string {
	r, err := m.Check(c.t.Context(), check.Options{MaxDepth: maxLevels, MaxStates: maxStates, Workers: 1})
	require.NoError(c.t, err, c.text)
	if r.Verdict == check.OK || r.Verdict == check.Undecided {
		return ""
	}
	return fmt.Sprint(r.Verdict, " ", r.Property, " ", r.Err)
}

// takesSteps reports whether the model has an initial state of the right types,
// and a step from it.
func (c *subject) takesSteps() bool {
	m := c.compile(c.config(c.sizes[0], false))
	r, err := m.Check(c.t.Context(), check.Options{MaxDepth: 2, MaxStates: maxStates, Workers: 1})
	require.NoError(c.t, err, c.text)
	return r.Err == nil && r.Stats.Generated > r.Stats.Initial
}

// satisfies reports whether a result says something about the constants of a model.
func (c *subject) satisfies(m *tla.Model, r *smt.Result) bool {
	return !slices.ContainsFunc(slices.Concat(c.assumptions, r.Assumed), func(a string) bool { return !isProse(a) && !holds(m, a) })
}

// isProse reports whether an assumption is not TLA+. Those about model values are
// true at all sizes.
func isProse(assumed string) bool {
	return isConsistency(assumed) || isDefinedness(assumed) || strings.Contains(assumed, "model value")
}

// isExcused reports whether a failure may be an expression that a result assumes to
// be well-defined.
func isExcused(failure string, r *smt.Result) bool {
	return slices.ContainsFunc(r.Assumed, isDefinedness) && !strings.HasSuffix(failure, "<nil>")
}

func isDefinedness(assumed string) bool { return strings.HasSuffix(assumed, "are well-defined") }

func isConsistency(assumed string) bool { return strings.HasPrefix(assumed, "the ASSUMEs") }

func holds(m *tla.Model, formula string) bool {
	d, err := m.Evaluate(formula)
	return err == nil && d.Bool()
}

//go:build extended

package smt_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/smt"
)

// TestRandomStepsAreAllowed checks on random specifications, at several sizes,
// that the translation allows each initial state and step of the model checker.
// Unlike TestRandomSpecs, it needs no invariant that a lost step violates.
func TestRandomStepsAreAllowed(t *testing.T) {
	const sizesEach = 4
	count := 60
	if sample.Full() {
		count = 1000
	}
	translated, steps, skipped := 0, 0, 0
	for i := range count {
		w := &writer{Rand: rand.New(rand.NewPCG(sample.Seed(t), 2<<32|uint64(i)))}
		c := newSubject(t, w.behavior(func(s randomSpec) bool { return newSubject(t, s).takesSteps() }))
		model := c.compile(c.config(c.sizes[0], false))
		for size := range sizesEach {
			values := c.sizes[0]
			if size > 0 {
				values = oneOf(w, c.sizes...)
			}
			m := c.compile(c.config(values, false))
			if !c.satisfies(m, &smt.Result{}) {
				continue
			}
			allowed, lost, skip, err := smt.CheckCompleteness(t.Context(), model, m)
			if err != nil {
				break
			}
			if !assert.Empty(t, lost, "spec %d with%s\n%s", i, values, c.text) {
				break
			}
			steps += allowed
			if size == 0 {
				translated++
			}
			if skip != nil {
				skipped++
			}
		}
	}
	t.Logf("%d specs, %d translated, %d steps allowed, %d models not wholly compared", count, translated, steps, skipped)
	require.Greater(t, translated, count/2)
	require.Greater(t, steps, 5*count)
	require.Less(t, skipped, count/4)
}

// TestGrammarHasAllOperators keeps the random specifications abreast of the
// translation.
func TestGrammarHasAllOperators(t *testing.T) {
	templates := slices.Concat(anyKind, assignments, []string{"UNCHANGED x'"}) // see writer.assignment
	for _, k := range grammar {
		templates = slices.Concat(templates, k.leaves, k.nodes, k.sets)
	}
	text := strings.Join(templates, " ")
	for _, operator := range smt.Operators() {
		assert.Contains(t, text, strings.Replace(operator, "-.", "-$num", 1))
	}
}

// steps returns a model with one action, for any S and K.
func steps(t *testing.T, init, next, config string) *tla.Model {
	return load(t, `---- MODULE M ----
EXTENDS Integers, Sequences
CONSTANTS S, K
ASSUME K \subseteq Nat
VARIABLE x
TypeOK == x \in Int
Small == 0..2
Init == `+init+`
Next == `+next+`
====`, "INIT Init NEXT Next INVARIANT TypeOK CONSTANTS S = {a, b} K = {1, 2} "+config)
}

func TestLostStepIsFound(t *testing.T) {
	translated := steps(t, "x = 0", "x' = 1 - x", "")
	for _, c := range []struct{ init, next, lost string }{
		{"x = 0", "x' = 1 - x", ""},
		{`x \in {0, 1}`, "x' = 1 - x", "the initial state x = 1"},
		{"x = 0", `x' \in {0, 1}`, "the step Next from x = 0 to x = 0"},
	} {
		_, lost, skipped, err := smt.CheckCompleteness(t.Context(), translated, steps(t, c.init, c.next, ""))
		require.NoError(t, err)
		require.NoError(t, skipped)
		require.Equal(t, c.lost, lost)
	}
}

// TestComparisonDoesNotEndTrueProofs has steps that an evaluation over the values
// in the states does not allow.
func TestComparisonDoesNotEndTrueProofs(t *testing.T) {
	for _, c := range []struct{ name, next, config, notCompared string }{
		{name: "a witness that no state has", next: `\E k \in (x + 7)..(x + x + 20) : k > x + 15 /\ x' = k % 2`},
		{name: "a smaller Nat", next: `(\A k \in Nat : k < 3) /\ x' = 1`, config: "Nat <- Small"},
		{name: "a distant witness", next: `\E k \in 0..1000 : k * k = 250000 /\ x' = 1`, notCompared: "more values than can be tried"},
		{name: "another choice", next: `x' = (CHOOSE m \in [a : K, b : K] : m.a # m.b).a`},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, err := smt.Prove(t.Context(), steps(t, "x = 0", c.next, c.config), smt.Options{Only: "TypeOK"})
			require.NoError(t, err)
			require.Empty(t, failed(r))
			require.Positive(t, r.Compared)
			if c.notCompared == "" {
				require.Empty(t, r.NotCompared)
			} else {
				require.Contains(t, r.NotCompared, c.notCompared)
			}
		})
	}
}

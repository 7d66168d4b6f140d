//go:build extended

package checker

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/smt/internal/sat"
)

const mortals = `(declare-sort Man 0) (declare-sort God 0) ; a comment
(declare-fun mortal (Man) Bool) (declare-fun father (Man) Man) (declare-const zeus God)
(assert (! (forall ((x Man)) (mortal x)) :named |All Mortal|))
(assert (! (exists ((y Man)) (not (mortal y))) :named Goal))
(assert (! (distinct zeus zeus) :named Absurd))
(check-sat) (assert (! false :named Late))`

func TestCheck(t *testing.T) {
	assert.NoError(t, Check(mortals, "All_Mortal Goal;1 0:1"))
	assert.NoError(t, Check(mortals, "Absurd;"))
	for certificate, want := range map[string]string{
		"":                        "no semicolon",
		"Late;":                   `assertion "Late"`,
		"All_Mortal Goal;1 0:0":   "does not yield a contradiction",
		"All_Mortal Goal;0 1:1":   "does not yield a contradiction",
		"All_Mortal Goal;0:1 1":   `step "0:1"`,
		"All_Mortal Goal;1 0:1,1": `step "0:1,1"`,
		"All_Mortal Goal;-1":      `step "-1"`,
		"All_Mortal Goal;1 0:":    `step "0:"`,
	} {
		require.ErrorContains(t, Check(mortals, certificate), want, certificate)
	}
	assert.ErrorContains(t, Check(mortals, "Goal;"+strings.Repeat("0 ", 200)), "too large")
}

// TestSatisfiable has steps that a checker with a classic bug would accept.
func TestSatisfiable(t *testing.T) {
	const both = `(declare-sort S 0) (declare-fun p (S) Bool)
		(assert (exists ((x S)) (p x))) (assert (exists ((x S)) (not (p x))))`
	for _, c := range []struct{ bug, formula, steps string }{
		{"Skolem constants are not fresh", "true", "0 1"},
		{"a witness ignores outer variables", "(forall ((x S)) (exists ((y S)) (= x y)))", "0 1 2:1 2:2 3 4"},
		{"a free variable is lost", "(forall ((x S) (y S)) (= (p y) (forall ((z S)) (and (= x x) (p y)))))", "0 1 2:0,1 2:0,2"},
		{"a false formula is instantiated", "(or (p c) (forall ((x S)) (p x)))", "1 2:2"},
	} {
		script := both + "(declare-const c S) (assert " + c.formula + ") (check-sat)"
		assert.ErrorContains(t, Check(script, "_;"+c.steps), "does not yield a contradiction", c.bug)
	}
}

func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		"(push 1)":                                 "line 3: unsupported command push",
		"(declare-fun mortal () Bool)":             "declared twice",
		"(declare-sort Man 0)":                     "must be new",
		"(assert zeus)":                            "not a formula",
		"(assert (mortal zeus))":                   "wrong arguments for mortal",
		"(assert (= zeus true))":                   "wrong arguments",
		"(assert (ite true true zeus))":            "wrong arguments",
		"(assert (forall ((b Bool)) b))":           "sort Bool",
		"(assert (forall ((x Man)) x))":            "needs variables and a formula",
		"(assert (or (forall ((x Man)) true) x))":  "x is not declared",
		"(assert " + strings.Repeat("(not ", 2000): "too deep",
		"(assert " + strings.Repeat("(= true ", 50) + "(= zeus zeus)" + strings.Repeat(")", 51): "too large",
	} {
		_, err := Parse(strings.Replace(mortals, "(assert", text+"(assert", 1))
		require.ErrorContains(t, err, want)
	}
	for end := range strings.Index(mortals, "(check-sat)") + len("(check-sat)") {
		assert.Error(t, Check(mortals[:end], "Absurd;"), "truncated at %d", end)
	}
}

func TestRefutationIsVerified(t *testing.T) {
	given := [][]Ref{{1, 2}, {1, -2}, {-1, 2}, {-1, -2}}
	verify := func(lemma []Ref, first, second []int32) bool {
		proof := append(make([]sat.Clause, 4), sat.Clause{Lits: lemma, Hints: first}, sat.Clause{Hints: second})
		return refutes(given, proof, []bool{true, true, true, true, true, true})
	}
	assert.True(t, verify([]Ref{1}, []int32{0, 1}, []int32{4, 2, 3}))
	assert.False(t, verify([]Ref{1}, []int32{0}, []int32{4, 2, 3}), "no conflict")
	assert.False(t, verify([]Ref{1}, []int32{4}, []int32{4, 2, 3}), "circular")
	assert.False(t, verify([]Ref{1}, []int32{0, 1}, []int32{0, 2, 3}), "not a unit")
	assert.False(t, verify(nil, nil, nil), "not given")
}

//go:build extended

package ground

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

const header = `(declare-sort A 0) (declare-sort B 0) (declare-const a A) (declare-const b B) (declare-const c B)
(declare-fun f (A) B) (declare-fun p (B) Bool) (declare-fun r (A B) Bool) (declare-fun le (B B) Bool)
(assert (! (forall ((x B) (y B)) (or (le x y) (le y x))) :named total))
(assert (! (forall ((x B) (y B)) (=> (and (le x y) (le y x)) (= x y))) :named antisymmetric))
(assert (! (forall ((x B) (y B) (z B)) (=> (and (le x y) (le y z)) (le x z))) :named transitive))
`

// A tree is an expression. Its meaning is computed without the parser.
type tree struct {
	head string
	args []tree
}

func (e tree) String() string {
	switch {
	case e.args == nil:
		return e.head
	case e.head == "forall" || e.head == "exists":
		return fmt.Sprintf("(%s ((%s %s)) %s)", e.head, e.args[0], strings.ToUpper(e.args[0].head), e.args[1])
	}
	return "(" + e.head + " " + strings.Trim(fmt.Sprint(e.args), "[]") + ")"
}

// random returns an expression of sort A, B, or F for a formula. Quantifiers
// bind a and b, so that they shadow the constants and each other.
func random(rng *rand.Rand, sort rune, depth int) tree {
	forms := map[rune][]string{
		'A': {"a", "a", "a", "ite FAA"},
		'B': {"b", "c", "b", "f A", "ite FBB"},
		'F': {"p B", "r AB", "le BB", "= BB", "distinct BBB", "not F", "and FF", "or FF", "=> FFF", "= FF", "ite FFF",
			"forall aF", "forall bF", "forall bF", "exists aF", "exists bF"},
	}[sort]
	if forms == nil {
		return tree{head: string(sort)}
	} else if depth <= 0 {
		forms = forms[:min(4, len(forms)-1)]
	}
	head, sorts, _ := strings.Cut(forms[rng.IntN(len(forms))], " ")
	e := tree{head: head}
	for _, s := range sorts {
		e.args = append(e.args, random(rng, s, depth-1))
	}
	return e
}

// eval evaluates e to 0 or 1 in the structure over two elements per sort that
// the bits of m encode: a, b and c, then the tables of f, p and r.
func (e tree) eval(m int) int {
	arg := func(i int) int { return e.args[i].eval(m) }
	switch e.head {
	case "a", "b", "c":
		return m >> (e.head[0] - 'a') & 1
	case "f":
		return m >> (3 + arg(0)) & 1
	case "p":
		return m >> (5 + arg(0)) & 1
	case "r":
		return m >> (7 + 2*arg(0) + arg(1)) & 1
	case "le":
		return 1 - arg(0) | arg(1)
	case "=":
		return 1 ^ arg(0) ^ arg(1)
	case "not":
		return 1 - arg(0)
	case "and":
		return arg(0) & arg(1)
	case "or":
		return arg(0) | arg(1)
	case "=>":
		return 1 - arg(0)&arg(1) | arg(2)
	case "ite":
		return arg(2 - arg(0))
	case "forall", "exists":
		bit := 1 << (e.args[0].head[0] - 'a')
		if e.head == "forall" {
			return e.args[1].eval(m|bit) & e.args[1].eval(m&^bit)
		}
		return e.args[1].eval(m|bit) | e.args[1].eval(m&^bit)
	}
	return 0 // three elements are never distinct
}

// randomScript returns a script, and whether it has a two-element model.
func randomScript(seed int) (script string, hasModel bool) {
	rng, script := rand.New(rand.NewPCG(uint64(seed), 0)), header
	var all []tree
	for i := range 6 {
		all = append(all, random(rng, 'F', 3))
		script += fmt.Sprintf("(assert (! %s :named n%d))\n", all[i], i)
	}
	for m := 0; m < 1<<11 && !hasModel; m++ {
		hasModel = !slices.ContainsFunc(all, func(e tree) bool { return e.eval(m) == 0 })
	}
	return script + "(check-sat)\n", hasModel
}

// limitWork makes the searches of a test give up early.
func limitWork(t *testing.T) {
	old := maxWork
	maxWork = 200_000
	t.Cleanup(func() { maxWork = old })
}

func TestScriptWithModelHasNoCertificate(t *testing.T) {
	limitWork(t)
	stale, proved, n := ";", 0, sample.Of(1200)
	for seed := range n {
		script, hasModel := randomScript(seed)
		certificate, err := Find(t.Context(), script)
		if err == nil {
			require.False(t, hasModel, script)
			again, _ := Find(t.Context(), script)
			require.Equal(t, certificate, again)
			require.NoError(t, Check("(declare-sort C 0) (assert (exists ((x C)) true))"+script, certificate))
			stale, proved = certificate, proved+1
		} else if hasModel {
			require.Error(t, Check(script, stale), script)
			rng, steps := rand.New(rand.NewPCG(uint64(seed), 1)), "n0 n1 n2 n3 n4 n5 total;"
			for range 12 { // keep the random steps that are well formed
				longer := steps + fmt.Sprintf(" %d:%d", rng.IntN(6), rng.IntN(4))[:2+2*rng.IntN(2)]
				err := Check(script, longer)
				require.Error(t, err, "%s%s", script, longer)
				if strings.Contains(err.Error(), "contradiction") {
					steps = longer
				}
			}
		}
	}
	assert.InDelta(t, n/2, proved, float64(n/3), "both results must be common")
}

func TestAgreesWithZ3(t *testing.T) {
	if _, err := exec.LookPath("z3"); err != nil {
		t.Skip("z3 is not in PATH: install it with pip install z3-solver, or apt install z3")
	}
	limitWork(t)
	n, input := sample.Of(400), "(set-option :rlimit 200000)"
	for seed := range n {
		script, _ := randomScript(seed)
		input += "(push)" + script + "(pop)"
	}
	z3 := exec.CommandContext(t.Context(), "z3", "-in")
	z3.Stdin = strings.NewReader(input)
	output, err := z3.Output()
	require.NoError(t, err, "%s", output)
	decided := 0
	for seed, result := range strings.Fields(string(output)) {
		script, _ := randomScript(seed)
		_, err := Find(t.Context(), script)
		if result == "unsat" {
			require.NoError(t, err, script)
		} else if result == "sat" {
			require.Error(t, err, script)
		}
		if result != "unknown" && (err == nil || errors.Is(err, ErrSatisfiable)) {
			decided++
		}
	}
	assert.Greater(t, decided, n*9/10)
}

func TestFind(t *testing.T) {
	limitWork(t)
	find := func(ctx context.Context, formula string) (string, error) {
		return Find(ctx, header+"(assert (! "+formula+" :named goal)) (check-sat)")
	}
	certificate, err := find(t.Context(), "(exists ((x B)) (and (le b x) (le x c) (not (le b c))))")
	require.NoError(t, err)
	assert.Regexp(t, `^[a-z ]*transitive goal;[0-9:, ]+$`, certificate)

	_, err = find(t.Context(), "(forall ((x A)) (exists ((y B)) (and (r x y) (not (le y (f x))))))")
	require.ErrorIs(t, err, ErrSatisfiable)
	const infinite = "(forall ((x B)) (exists ((y B)) (not (le y x))))"
	_, err = find(t.Context(), infinite)
	require.ErrorIs(t, err, ErrGaveUp)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = find(ctx, infinite)
	require.ErrorIs(t, err, context.Canceled)
}

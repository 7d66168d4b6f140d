//go:build extended

package difftest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// infiniteFile has generated questions about infinite sets. TLC cannot evaluate
// most of them, so it answers their finite twins, in which Int is -9..9. The
// answers are the same because beyond -4..4 membership depends only on sign and
// parity.
const infiniteFile = "testdata/infinite.txt"

var finiteTwin = strings.NewReplacer(
	"Nat", "(0..9)", "Int", "(-9..9)", "IsFiniteSet(", `({-9, -8, 8, 9} \cap `, " ) ", " = {}) ",
	"LET X == INSTANCE TLCExt IN ", "", "X!TLCFP", "",
)

// integerSet generates a set of integers that may be infinite.
func integerSet(c *choices, depth int) string {
	if depth == 0 || c.sometimes(4) {
		return one(c, "Nat", "Int", "Nat", "Int", "{}", "{1, 2}", "(0..i)")
	}
	if c.sometimes(2) {
		v := fmt.Sprint("n", depth)
		return fmt.Sprintf(`{%s \in %s : %[1]s %[3]s}`, v, integerSet(c, depth-1), one(c, "< 3", ">= 0", "> j", "% 2 = 0", `\in 1..2`, "< 0"))
	}
	return fmt.Sprintf("(%s %s %s)", integerSet(c, depth-1), one(c, `\cup`, `\cap`, `\`), integerSet(c, depth-1))
}

// infiniteQuestion generates a Boolean expression about such sets.
func infiniteQuestion(c *choices) string {
	forms := one(c, []string{"%s"}, []string{"%s"}, []string{"[a : %s]", "[b : %s]", `[{"a"} -> %s]`}, []string{`(%s \X {1})`, `({1} \X %s)`})
	ints := func() string { return integerSet(c, c.pick(3)) }
	set := func() string { return fmt.Sprintf(one(c, forms...), ints()) }
	switch c.pick(9) {
	case 0:
		return set() + " = " + set()
	case 1:
		return ints() + ` \subseteq ` + ints()
	case 2:
		return fmt.Sprintf(`%s \in {%s, %s}`, set(), set(), set())
	case 3:
		return fmt.Sprintf("Cardinality({%s, %s}) = 2", set(), set())
	case 4:
		return "IsFiniteSet(" + ints() + " ) = TRUE"
	case 5:
		return fmt.Sprintf("LET X == INSTANCE TLCExt IN X!TLCFP(%s) = X!TLCFP(%s)", set(), set())
	case 6:
		return fmt.Sprintf(`<<1, 2>> \in [%s -> Nat]`, ints())
	case 7:
		return fmt.Sprintf(`[%s -> {}] = {}`, ints())
	}
	return fmt.Sprintf(`j \in UNION {%s, %s, %s}`, ints(), ints(), ints())
}

// TestInfiniteSets checks that the engine gives the right answer or none.
func TestInfiniteSets(t *testing.T) {
	cases := corpus(t, infiniteFile)
	got, err := Engine(exprsOf(cases))
	require.NoError(t, err)
	answered := 0
	for i, c := range cases {
		for state, a := range got[i] {
			if !a.IsZero() {
				answered++
				expect(t, c, state, "in a state", a)
			}
		}
	}
	t.Logf("%d of %d answered", answered, states*len(cases))
	require.Greater(t, answered, states*len(cases)/4, "the engine must not refuse everything")
}

func TestInfiniteSetsByTLC(t *testing.T) {
	if !*asked && *wrote == 0 {
		t.Skip("TLC is not run again: give -tlc, or -tlc-write 600 for a new corpus")
	}
	var cases []Case
	if *wrote == 0 {
		cases = selected(corpus(t, infiniteFile))
	}
	for random, seen := rand.New(rand.NewPCG(*seed, 3)), map[string]bool{}; len(cases) < *wrote; {
		e := infiniteQuestion(&choices{randomBytes(random, 100)})
		if !seen[e] && finiteTwin.Replace(e) != e {
			seen[e], cases = true, append(cases, Case{Expr: e})
		}
	}
	twins := exprsOf(cases)
	for i := range twins {
		twins[i] = finiteTwin.Replace(twins[i])
	}
	answers, _, err := Referee(t.Context(), referee(t), twins)
	require.NoError(t, err)
	for i, c := range cases {
		require.False(t, answers[i][0].IsZero() || answers[i][1].IsZero(), "TLC cannot evaluate %s", twins[i])
		if cases[i].Answers = answers[i]; *wrote == 0 {
			require.Equal(t, c.Answers, answers[i], c.Expr)
		}
	}
	if *wrote > 0 {
		require.NoError(t, os.WriteFile(infiniteFile, WriteCases(cases), 0o600))
	}
}

//go:build extended

package sample

import (
	"flag"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAQuarterUnlessAllAreAskedFor(t *testing.T) {
	t.Setenv(Variable, "")
	require.Equal(t, []int{0, 1, 2, 500}, []int{Of(0), Of(1), Of(6), Of(2000)})
	require.Equal(t, []bool{true, false, false, true}, []bool{Has(0), Has(1), Has(3), Has(4)})
	t.Setenv(Variable, "1")
	require.True(t, Has(1))
	require.Equal(t, 2000, Of(2000))
}

func TestDeepTestsRunOnlyInFull(t *testing.T) {
	for value, want := range map[string]bool{"": false, "1": true} {
		t.Setenv(Variable, value)
		ran := false
		t.Run(Variable+"="+value, func(t *testing.T) {
			Deep(t)
			ran = true
		})
		require.Equal(t, want, ran)
	}
}

// checks stands for the flag of rapid, which this package does not import.
var checks = flag.Int("rapid.checks", 100, "")

func TestRapidKeepsAChosenNumber(t *testing.T) {
	for _, c := range []struct {
		full           string
		before, during int
	}{{"", 100, 25}, {"1", 100, 100}, {"", 5000, 5000}} {
		t.Setenv(Variable, c.full)
		*checks = c.before
		t.Run(strconv.Itoa(c.during), func(t *testing.T) {
			Rapid(t)
			require.Equal(t, c.during, *checks)
		})
		require.Equal(t, c.before, *checks)
	}
}

func TestSeed(t *testing.T) {
	t.Setenv(SeedVariable, "")
	require.Equal(t, uint64(1), Seed(t))
	t.Setenv(SeedVariable, "77")
	require.Equal(t, uint64(77), Seed(t))
}

package sample

import (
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

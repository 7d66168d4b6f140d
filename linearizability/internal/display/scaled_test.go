package display

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestScaled(t *testing.T) {
	for want, given := range map[string][2]int64{
		"250": {250, 1}, "0": {0, 1e9}, "0.25": {25e7, 1e9}, "12": {12e9, 1e9}, "-0.001": {-1, 1e3}, "10.5": {10500, 1e3},
	} {
		require.Equal(t, want, Scaled(given[0], given[1]))
	}
}

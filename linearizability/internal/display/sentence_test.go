//go:build extended

package display

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAlternatives(t *testing.T) {
	require.Equal(t, "1", alternatives([]string{"1"}))
	require.Equal(t, "1 or 2", alternatives([]string{"1", "2"}))
	require.Equal(t, "1, 2, 3, 4 or 5", alternatives([]string{"1", "2", "3", "4", "5"}))
	require.Equal(t, "1, 2, 3, 4, 5 or 2 others", alternatives([]string{"1", "2", "3", "4", "5", "6", "7"}))
}

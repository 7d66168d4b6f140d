//go:build extended

package loopback

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCallsShareNoAddress(t *testing.T) {
	seen := map[string]bool{}
	for range 100 {
		addresses, err := Addresses(5)
		require.NoError(t, err)
		for _, a := range addresses {
			seen[a] = true
		}
	}
	require.Len(t, seen, 500)
}

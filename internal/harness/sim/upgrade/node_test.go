//go:build extended

package upgrade

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

// The history notices these differences before a node can, so no pair of applications
// leads here. The other tests of this package are those of replicatedtest.SimulateUpgrade.
func TestTheErrorOfANodeIsExplained(t *testing.T) {
	for property, err := range map[string]error{
		decodable:    fmt.Errorf("log index 7: %w", &replicated.UndecodableError{}),
		equalResults: &replicated.DivergedError{Node: 2, Index: 7},
	} {
		f := stopped(newBuild, err)
		require.Equal(t, property, f.property)
		require.Regexp(t, "^the new build stops.*log index 7", f.message)
	}
}

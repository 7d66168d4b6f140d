//go:build extended

package sim

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/diagram"
)

// A node must not stay "down" in the steps after its restart.
func TestStepsBeforeTheWindowHaveNoStates(t *testing.T) {
	down := []diagram.State{{Name: "node1, group 0", Lines: []string{"down"}}}
	g := &drawing{
		window:       []*event{{Step: diagram.Step{Kind: diagram.Crash, States: down}}},
		beforeWindow: map[string]int{},
	}
	g.evict()
	require.Empty(t, g.landmarks[0].States)
	require.Equal(t, down, g.before)
}

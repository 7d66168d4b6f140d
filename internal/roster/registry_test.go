package roster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
)

// Two clusters that were founded as nodes 1 to 3 look the same on their cards.
func TestOnlyRemovalsOfDrawnIDsSpread(t *testing.T) {
	other := card{Report: clusterid.Report{Name: "b", ID: 2}, registry: registry{}.without(1).without(minDrawnID)}
	own := registry{}.without(3).with([]card{other})
	require.False(t, own.removed(1))
	require.True(t, own.removed(3))
	require.True(t, own.removed(minDrawnID))
}

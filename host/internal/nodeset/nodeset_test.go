package nodeset

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

func TestResultsShareNoMemoryWithTheArguments(t *testing.T) {
	ids := []machine.NodeID{3, 1, 2}
	require.Equal(t, []machine.NodeID{3, 2}, Filter(ids, func(id machine.NodeID) bool { return id > 1 }))
	require.Equal(t, []machine.NodeID{1, 2, 3, 4}, Union(ids, []machine.NodeID{4, 1}))
	require.Equal(t, []machine.NodeID{3, 1, 2}, ids)
}

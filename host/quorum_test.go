package host

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// Releases up to 81f45b62 do not say whether they have a quorum.
func TestTheSoleFounderOfAnOldReleaseIsNoQuorumOfAGrownCluster(t *testing.T) {
	w := &welcome{Node: 1, Nodes: []machine.NodeID{1}, Folders: map[machine.NodeID]string{1: "a"}}
	require.True(t, w.hasQuorum())
	w.Folders[2], w.Folders[3] = "b", "c"
	require.False(t, w.hasQuorum())
	w.Connected = []machine.NodeID{3}
	require.True(t, w.hasQuorum())
}

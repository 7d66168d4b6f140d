package gossip

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAMemberBeyondLoopbackNeedsALabelOrKeys(t *testing.T) {
	for name, c := range map[string]Config{
		"loopback": {Listen: "127.0.0.1:0"},
		"a label":  {Cluster: "cache"},
		"keys":     {Keys: [][]byte{make([]byte, 16)}},
		"NoLabel":  {Cluster: NoLabel},
	} {
		_, _, err := c.complete()
		require.NoError(t, err, name)
	}
	_, err := Start(Config{})
	require.ErrorContains(t, err, "set Cluster to a label of your own, or set Keys")
}

func TestNoLabelReadsTheDatagramsOfTheEmptyLabel(t *testing.T) {
	earlier, err := newEnvelope("", nil)
	require.NoError(t, err)
	upgraded, err := newEnvelope(NoLabel, nil)
	require.NoError(t, err)
	packet, err := upgraded.open(earlier.seal([]byte("ping"), nil))
	require.NoError(t, err)
	require.Equal(t, "ping", string(packet))
}

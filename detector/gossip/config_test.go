package gossip

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAMemberBeyondLoopbackNeedsKeysOrConsentAndALabel(t *testing.T) {
	for name, c := range map[string]Config{
		"loopback": {Listen: "127.0.0.1:0"},
		"a label":  {Cluster: "cache", Insecure: true},
		"keys":     {Keys: [][]byte{make([]byte, 16)}},
		"NoLabel":  {Cluster: NoLabel, Insecure: true},
	} {
		_, _, err := c.complete()
		require.NoError(t, err, name)
	}
	_, err := Start(Config{Insecure: true})
	require.ErrorContains(t, err, "set Cluster to a label of your own")
	_, err = Start(Config{Cluster: "cache"})
	require.ErrorContains(t, err, "give all members the same Keys, or, if the network is trusted, set Insecure")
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

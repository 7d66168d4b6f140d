package host_test

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

// Release 20c9781 would ignore the renumbering of a restored cluster. The test
// makes that release's comparisons, with its values. It cannot open a restored
// data directory either, because of the checksum in IDENTITY.
func TestARestoredClusterRefusesTheOldRelease(t *testing.T) {
	for name, create := range map[string]func(host.Config) error{
		"new": func(host.Config) error { return nil },
		"restored": func(c host.Config) error {
			return host.Create(c, "backup", func(*host.Host) error { return nil })
		},
		"recovered": func(c host.Config) error {
			h, err := host.Open(c)
			require.NoError(t, err)
			require.NoError(t, h.Close())
			return host.Adopt(c)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network, accepted := transporttest.New(1), name == "new"
				first, joiner := dynamic(network, 5), dynamic(network, 6, 5)
				require.NoError(t, create(first))
				five, _, _ := start(t, first, 1)
				defer func() { require.NoError(t, five.Close()) }()
				six, group, _ := start(t, joiner, 1)
				defer func() { require.NoError(t, six.Close()) }()
				group.SetPeers(map[machine.NodeID]string{5: ""})
				time.Sleep(time.Second) // virtual
				require.True(t, six.Peers()[5].Connected, "a current node can join")

				for _, c := range []host.Config{first, joiner} {
					conn, err := transport.Dial(t.Context(), network.Host("old"), c.Listen, c.Cluster, "host: join", nil)
					require.NoError(t, err)
					var welcome struct{ Settings string }
					require.NoError(t, json.NewDecoder(conn).Decode(&welcome))
					require.NoError(t, conn.Close())
					require.Equal(t, accepted, welcome.Settings == "usual", "it joins at node %d", c.ID)
				}

				// The old tool has restored the same backup for this node.
				old, err := transport.Start(transport.Config{
					Self: 7, Cluster: first.Cluster, Origin: five.Identity().Origin, Settings: "usual, first nodes [5]",
					Peers: map[machine.NodeID]string{5: "node5:1", 6: "node6:1"}, Network: network.Host("old"), Handler: silent{},
				})
				require.NoError(t, err)
				defer func() { require.NoError(t, old.Close()) }()
				time.Sleep(time.Second) // virtual
				for id, peer := range old.Stats() {
					require.Equal(t, accepted, peer.Connected, "it connects to node %d: %v", id, peer.LastError)
				}
			})
		})
	}
}

// silent is a transport's handler that is never called.
type silent struct{ transport.Handler }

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

// Nodes of release 7 compare these texts byte for byte.
func TestARestoredClusterMarksItsSettings(t *testing.T) {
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
				want := "usual, restored or recovered by a release after 20c9781"
				if name == "new" {
					want = "usual"
				}
				network := transporttest.NewLocal(1)
				first, joiner := dynamic(network, 5), dynamic(network, 6, 5)
				require.NoError(t, create(first))
				five, _, _ := start(t, first, 1)
				defer func() { require.NoError(t, five.Close()) }()
				six, group, _ := start(t, joiner, 1)
				defer func() { require.NoError(t, six.Close()) }()
				group.SetPeers(map[machine.NodeID]string{5: ""})
				time.Sleep(time.Second) // virtual
				require.True(t, six.Peers()[5].Connected, "a node can join")

				for _, c := range []host.Config{first, joiner} {
					conn, err := transport.Dial(t.Context(), network.Host("client"), c.Listen, c.Cluster, "host: join", nil)
					require.NoError(t, err)
					var welcome struct{ Settings string }
					require.NoError(t, json.NewDecoder(conn).Decode(&welcome))
					require.NoError(t, conn.Close())
					require.Equal(t, want, welcome.Settings, "at node %d", c.ID)
				}
			})
		})
	}
}

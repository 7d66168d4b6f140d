package server

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/server/internal/peertls"
)

func TestAFounderThatHasNotStartedIsListedWithTheClustersScheme(t *testing.T) {
	for _, scheme := range []string{"http", "https", "tenet"} {
		synctest.Test(t, func(t *testing.T) {
			c, config := unstarted(t, Config{})
			// As if node 3 had stopped right after the init.
			config.Node.SetCreation(private.Key{}, creation.Rule{Mode: creation.AtOnce})
			for id := uint64(1); id <= 2; id++ {
				if scheme != "tenet" { // which is the default
					config.PeerURLs = []string{fmt.Sprintf("%s://node%d:2380", scheme, id)}
				}
				c.add(id, config)
			}
			ctx, first := t.Context(), c.servers[0]
			require.NoError(t, first.Ready(ctx))
			conn := c.dial(first)

			want := []string{scheme + "://node3:2380"}
			require.Equal(t, want, must(conn.MemberList(ctx)).Members[2].PeerURLs)

			_, followed := first.peerURLs()
			require.Contains(t, followed, []string{"tenet://node3:2380"}, "the peer network gets no assumed scheme")
		})
	}
}

func TestTheAssumedSchemeIsThatOfTheInitialCluster(t *testing.T) {
	s := new(Server)
	s.config.PeerURLs = []string{"http://node1:2380"}
	network := peertls.New(nil, false, nil)
	s.config.Node.Network = network
	require.True(t, network.Follow(s.config.PeerURLs, [][]string{{"https://node2:2380"}}))

	require.Equal(t, "https", s.assumedScheme("node2:2380"))
	require.Equal(t, "http", s.assumedScheme("node3:2380"))
}

func TestNoSchemeIsAssumedFromAnAddress(t *testing.T) {
	s := new(Server)
	s.config.PeerURLs = []string{"node1:2380"}
	require.Equal(t, unknownScheme, s.assumedScheme("node2:2380"))
}

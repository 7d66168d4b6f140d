package group_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
)

func TestOnlyInitLetsAnEmptyNodeStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		network := transporttest.New(1)
		members := grouptest.Members([]string{"n1:1", "n2:1", "n3:1", "n4:1"}, 1)
		var configs []group.Config
		for id := 1; id <= 4; id++ {
			c := group.Config{
				Members: members, Key: grouptest.Key("node", id), SegmentBytes: 1 << 16,
				Folder: disktest.New(1).Folder(), Network: network.Host(fmt.Sprint("n", id)),
			}
			_, err := group.Start(&tally{}, c)
			require.ErrorIs(t, err, group.ErrNoCluster)
			require.ErrorContains(t, err, "Is its volume mounted?")
			existed, err := group.Init(c)
			require.NoError(t, err)
			require.False(t, existed)
			configs = append(configs, c)
		}

		for range 2 { // a restart needs no Init
			var nodes []*group.Node
			for _, c := range configs {
				node, err := group.Start(&tally{}, c)
				require.NoError(t, err)
				nodes = append(nodes, node)
			}
			client, err := group.NewClient(group.ClientConfig{Members: members, Key: grouptest.Key("client", 1), Network: network.Host("client")})
			require.NoError(t, err)
			_, err = client.Do(ctx, "1")
			require.NoError(t, err)
			require.NoError(t, client.Close())
			for _, node := range nodes {
				require.NoError(t, node.Shutdown(ctx))
			}
		}

		existed, err := group.Init(configs[0])
		require.NoError(t, err)
		require.True(t, existed)
		subs, err := configs[0].Folder.Subs()
		require.NoError(t, err)
		require.NotContains(t, subs, "initialized")
	})
}

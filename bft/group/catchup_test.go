package group_test

import (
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

// A chunk takes more than 8 timeouts. A transfer takes 12 s, in which the other nodes
// take several snapshots.
func TestANodeCatchesUpUnderLoadOverASlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, members := transporttest.NewLocal(1), grouptest.Members([]string{"node1:1", "node2:1", "node3:1", "node4:1"}, 1)
		members.CheckpointBlocks = 4
		start := func(id int) *group.Node {
			name := fmt.Sprint("node", id)
			network.Slow(name, "node4", 50_000)
			node, err := group.Start(&tally{}, group.Config{
				Members: members, Key: grouptest.Key("node", id), SegmentBytes: 1 << 16, Folder: disktest.New(1).Folder(), Network: network.Host(name),
			})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, node.Shutdown(t.Context())) })
			return node
		}
		client, err := group.NewClient(group.ClientConfig{Members: members, Key: grouptest.Key("client", 1), Network: network.Host("client")})
		require.NoError(t, err)
		defer func() { require.NoError(t, client.Close()) }()
		loadUntil := func(what string, done func() bool) {
			for begun := time.Now(); !done(); time.Sleep(time.Second) {
				require.Less(t, time.Since(begun), 2*time.Minute, what)
				_, err := client.Do(t.Context(), "")
				require.NoError(t, err)
			}
		}
		ahead := []*group.Node{start(1), start(2), start(3)}
		truncateBeyond := func(height uint64) {
			for _, node := range ahead {
				loadUntil("the log is truncated", func() bool { return node.Status().Truncated > height })
			}
		}
		truncateBeyond(4)
		late := start(4)
		loadUntil("node 4 catches up", func() bool { return late.Status().Height >= ahead[0].Status().Height })
		truncateBeyond(late.Status().Height)
	})
}

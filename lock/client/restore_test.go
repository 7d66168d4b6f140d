package client

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// After the backup, a client whose clock is ahead raises the tokens.
func TestTokensSkipAheadAfterARestore(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		var backup bytes.Buffer
		require.NoError(t, c.Node(1).Backup(t.Context(), &backup))
		ahead := lock.Stamp{Wall: uint64(time.Now().Add(time.Hour).UnixMicro())}
		_, err := c.Node(1).Do(t.Context(), lock.Command{Stamp: ahead, Op: lock.Open{TTL: 1}}.Encode())
		require.NoError(t, err)
		lost := must(t, at(t, c, 1, Config{}), "a").Token()

		peers := replicated.Peers{1: "node1:7000", 2: "node2:7000", 3: "node3:7000"}
		for _, id := range peers.IDs() {
			c.Crash(id)
			c.Replace(id)
			config := replicated.Config{ID: id, Peers: peers, Folder: c.Disk(id).Folder(), SegmentBytes: 1 << 16}
			require.NoError(t, replicated.Restore(config, bytes.NewReader(backup.Bytes())))
		}
		for _, id := range peers.IDs() {
			c.Start(id)
		}
		require.Greater(t, must(t, outside(t, c, Config{}), "a").Token(), lost)
	})
}

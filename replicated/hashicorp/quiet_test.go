package hashicorp_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// Applications call only the leader, so followers must notice its failure
// without any request.
func TestAStalledLeaderIsReplacedDespiteQuiet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disks := startQuietServers(t)
		time.Sleep(10 * time.Second)
		old := leaderBesides(nil, disks)
		require.NotNil(t, old)

		disks[old].Stall("*")
		defer disks[old].Resume()
		// The followers are a majority, so this command commits. The group is
		// then idle before the leader notices the stall.
		require.NoError(t, old.Apply([]byte("before"), 0).Error())
		time.Sleep(10 * time.Second)

		next := leaderBesides(old, disks)
		require.NotNil(t, next, "no follower has taken over")
		require.NoError(t, next.Apply([]byte("after"), 0).Error())
	})
}

// startQuietServers returns three servers with their disks.
func startQuietServers(t *testing.T) map[*hashicorp.Raft]*disktest.Disk {
	network := transporttest.NewLocal(1)
	servers := []raft.Server{named("a"), named("b"), named("c")}
	disks := map[*hashicorp.Raft]*disktest.Disk{}
	for _, s := range servers {
		disk := disktest.New(1)
		node := replicated.Config{
			Quiet:           true,
			ElectionTimeout: 300 * time.Millisecond, // well below StallTimeout
			SegmentBytes:    64 << 10,
			Folder:          disk.Folder(),
			Network:         network.Host(string(s.ID)),
			Logger:          slog.New(slog.DiscardHandler),
		}
		r, err := hashicorp.NewRaft(hashicorp.Config{LocalID: s.ID, Servers: servers, Node: node}, &list{})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, r.Shutdown().Error()) })
		disks[r] = disk
	}
	return disks
}

// leaderBesides returns a server other than old that is the leader, or nil.
func leaderBesides(old *hashicorp.Raft, servers map[*hashicorp.Raft]*disktest.Disk) *hashicorp.Raft {
	for r := range servers {
		if r != old && r.State() == raft.Leader {
			return r
		}
	}
	return nil
}

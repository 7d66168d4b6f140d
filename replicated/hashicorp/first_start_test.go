package hashicorp_test

import (
	"log/slog"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// The tests of ported programs wait only a few seconds for a leader, also on slow
// disks. So a server with the default settings must not begin by filling large files.
func TestAFirstStartWritesLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := disktest.New(1)
		r, err := hashicorp.NewRaft(hashicorp.Config{
			LocalID: "a",
			Servers: []raft.Server{named("a")},
			Node: replicated.Config{
				Folder:  disk.Folder(),
				Network: transporttest.NewLocal(1).Host("a"),
				Logger:  slog.New(slog.DiscardHandler),
			},
		}, &raft.MockFSM{})
		require.NoError(t, err)
		defer func() { require.NoError(t, r.Shutdown().Error()) }()

		require.True(t, <-r.LeaderCh())
		require.NoError(t, r.Apply([]byte("command"), 0).Error())
		synctest.Wait() // for what it prepares in the background
		require.Less(t, disk.Used(), int64(16<<20))
	})
}

package hashicorp_test

import (
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
)

// The two clusters have the same name and the same founder.
func TestTheStoreOfATwinClusterIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := planDiarist(t, transporttest.NewLocal(1), "a").start().found()
		a.write(1)
		a.stop()

		twin := planDiarist(t, transporttest.NewLocal(1), "a").start().found()
		twin.write(2)
		require.NoError(t, twin.Snapshot().Error())
		twin.stop()

		a.store = twin.store
		require.ErrorContains(t, a.tryStart(), "another data directory")
		require.Empty(t, a.fsm.all())
	})
}

// A store can be ahead of the log if the data directory is an old copy. The server
// would skip its next commands.
func TestALeaderWhoseStoreIsAheadOfItsLogStops(t *testing.T) {
	runDiarists(t, func(t *testing.T, a, _ *diarist) {
		a.write(2)
		require.NoError(t, a.Snapshot().Error())
		a.stop()
		a.store.meta.Index += 5

		var log strings.Builder
		a.config.Node.Logger = slog.New(slog.NewTextHandler(&log, nil))
		a.start()
		settle()
		require.Equal(t, raft.Shutdown, a.State())
		a.stop()
		require.Contains(t, log.String(), "the FSM has 7 commands, but the cluster's log only 2")
	})
}

// No command is applied meanwhile, so the old state of b has the index of the new one.
func TestCompactPassesALoadedStateToAServerThatReturns(t *testing.T) {
	for _, restart := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			// The default log keeps entries before a snapshot, which b must not get.
			net := transporttest.NewLocal(1)
			a, b := planDiarist(t, net, "a").start().found(), planDiarist(t, net, "b")
			b.start()
			require.NoError(t, a.AddNonvoter(b.ID, b.Address, 0, 0).Error())
			a.write(2)
			require.NoError(t, b.Snapshot().Error())
			require.NoError(t, a.RemoveServer(b.ID, 0, 0).Error())
			settle()
			if restart {
				b.restart()
			}

			a.fsm.load("dump")
			require.NoError(t, a.Compact().Error())
			require.NoError(t, a.AddNonvoter(b.ID, b.Address, 0, 0).Error())
			settle()
			require.Equal(t, []string{"dump"}, b.fsm.all())
			b.restart()
			require.Equal(t, []string{"dump"}, b.fsm.all())
		})
	}
}

func TestAStalledBackupDoesNotHoldUpCommands(t *testing.T) {
	runDiarists(t, func(t *testing.T, a, _ *diarist) {
		a.write(1)
		unread, w := io.Pipe()
		backup := make(chan error, 1)
		go func() { backup <- a.Node().Backup(t.Context(), w) }()
		synctest.Wait()

		before := a.AppliedIndex()
		go func() {
			for range 9 { // enough for two snapshots
				_ = a.tryWrite() // AppliedIndex shows a failure
			}
		}()
		time.Sleep(time.Minute)
		applied := a.AppliedIndex() - before

		require.NoError(t, unread.Close())
		require.ErrorIs(t, <-backup, io.ErrClosedPipe)
		time.Sleep(time.Minute)
		require.EqualValues(t, 9, applied)
	})
}

// Each snapshot of the node restarts the transfer of the previous one.
func TestFrequentSnapshotsDoNotStarveASlowFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := transporttest.NewLocal(1)
		f := &fleet{T: t, net: net, disks: map[string]*disktest.Disk{}}
		a := f.start("a", "a")
		require.NoError(t, a.BootstrapCluster(raft.Configuration{Servers: []raft.Server{a.Server}}).Error())
		settle()
		require.NoError(t, a.Apply([]byte(strings.Repeat("x", 3<<20)), 0).Error())
		require.NoError(t, a.Compact().Error()) // so that b needs the snapshot

		net.Slow("a", "b", 2<<20)
		b := f.start("b", "b")
		require.NoError(t, a.AddNonvoter(b.ID, b.Address, 0, 0).Error())
		for range 6 {
			time.Sleep(time.Second) // the transfer takes 1.5 s
			require.NoError(t, a.Snapshot().Error())
		}
		require.EqualValues(t, 1, b.AppliedIndex())
	})
}

func TestStatusReportsAnFSMThatRefusesSnapshots(t *testing.T) {
	runDiarists(t, func(t *testing.T, a, _ *diarist) {
		problems := func() string {
			time.Sleep(time.Minute) // for the node's retries
			status, err := a.Node().Status()
			require.NoError(t, err)
			return strings.Join(status.Problems(), "\n")
		}
		for range 10 {
			require.NoError(t, a.Apply([]byte("read"+strings.Repeat(" ", 1<<10)), 0).Error())
		}
		require.Regexp(t, "the log keeps growing.*"+errNoChange.Error(), problems())

		a.write(1)
		require.Empty(t, problems())
	})
}

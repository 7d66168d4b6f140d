package hashicorp_test

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	tenetraft "github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
	"github.com/tenet-go/tenet/rsm/replog"
)

// runDiarists runs a test with the leader a, and a server b that has not started.
// The log of a keeps no entries before a snapshot.
func runDiarists(t *testing.T, test func(t *testing.T, a, b *diarist)) {
	synctest.Test(t, func(t *testing.T) {
		net := transporttest.NewLocal(1)
		a, b := planDiarist(t, net, "a"), planDiarist(t, net, "b")
		a.config.Node.Log = func(c replicated.LogConfig) (replog.Protocol, error) {
			return tenetraft.New(tenetraft.Config{Voters: c.Nodes, PreVote: true, CheckQuorum: true, NoTrailingEntries: true})
		}
		test(t, a.start().found(), b)
	})
}

func TestIncrementalSnapshotsReachAnotherServer(t *testing.T) {
	runDiarists(t, func(t *testing.T, a, b *diarist) {
		for range 3 {
			a.write(5)
			require.NoError(t, a.Snapshot().Error())
		}
		// Now the FSM refuses snapshots, which must not keep b out.
		require.NoError(t, a.Apply([]byte("read"), 0).Error())
		require.ErrorIs(t, a.Snapshot().Error(), errNoChange)

		b.start()
		require.NoError(t, a.AddNonvoter(b.ID, b.Address, 0, 0).Error())
		settle()
		require.Equal(t, a.written, b.fsm.all())
		require.Equal(t, 1, b.fsm.restores)

		// The increments of b build on the snapshot that it has received.
		a.write(6)
		require.NoError(t, b.Snapshot().Error())
		require.Equal(t, a.written, b.store.words)

		// A server that returns keeps its FSM and its store.
		require.NoError(t, a.RemoveServer(b.ID, 0, 0).Error())
		settle()
		b.restart()
		a.write(6)
		require.NoError(t, a.AddNonvoter(b.ID, b.Address, 0, 0).Error())
		a.write(2)
		b.restart()
		require.Equal(t, a.written, b.fsm.all())
	})
}

func TestARestartBeginsFromTheStore(t *testing.T) {
	for _, skip := range []bool{false, true} {
		for commands := 1; commands <= 9; commands++ { // the node's snapshot is missing, equal or older
			runDiarists(t, func(t *testing.T, a, _ *diarist) {
				a.write(commands)
				a.fsm.load("dump")
				require.NoError(t, a.Snapshot().Error())
				a.config.NoSnapshotRestoreOnStart = skip
				a.restart()
				require.Equal(t, skip, a.fsm.restores == 0)
				require.EqualValues(t, commands+1, index(t, a.Apply([]byte("later"), 0)))
				a.restart()
				require.Equal(t, []string{"dump", "later"}, a.fsm.all())
			})
		}
	}
}

func index(t *testing.T, f raft.ApplyFuture) uint64 {
	require.NoError(t, f.Error())
	return f.Index()
}

// Each run cuts the power at another call of the store, until none is left.
func TestACrashAtEachStepOfTakingSnapshots(t *testing.T) {
	for fuse, crashed := 1, true; crashed; fuse++ {
		runDiarists(t, func(t *testing.T, a, _ *diarist) {
			a.store.arm(fuse)
			for i := 0; i < 10 && a.tryWrite() == nil; i++ {
				if i%5 == 1 {
					_ = a.Snapshot().Error() // it fails at the crash
				}
			}
			a.stop()
			crashed = a.store.arm(0)
			require.True(t, crashed || fuse > 15, "the test has too few steps")
			for range 2 {
				a.restart()
				require.Equal(t, a.written, a.fsm.all(), "step %d", fuse)
				a.write(5)
			}
		})
	}
}

func TestACrashAtEachStepOfReceivingASnapshot(t *testing.T) {
	for _, skip := range []bool{false, true} {
		for fuse, crashed := 1, true; crashed; fuse++ {
			runDiarists(t, func(t *testing.T, a, b *diarist) {
				b.config.NoSnapshotRestoreOnStart = skip
				b.start()
				require.NoError(t, a.AddNonvoter(b.ID, b.Address, 0, 0).Error())
				a.write(5)
				b.stop()
				a.write(9)

				b.store.arm(fuse)
				_ = b.tryStart() // it fails at an early crash
				settle()
				b.stop()
				crashed = b.store.arm(0)
				require.True(t, crashed || fuse > 8, "the test has too few steps")
				for range 2 {
					b.restart()
					a.write(5)
					require.Equal(t, a.written, b.fsm.all(), "step %d", fuse)
				}
			})
		}
	}
}

func TestTheNodeRefillsAnEmptyStore(t *testing.T) {
	runDiarists(t, func(t *testing.T, a, _ *diarist) {
		a.write(6)
		a.stop()
		a.emptyStore()
		a.restart()
		a.write(1)
		require.NoError(t, a.Snapshot().Error())
		require.Equal(t, a.written, a.store.words)
	})
}

// The indexes of such a store would make the server skip commands.
func TestAStoreOfAnotherLogIsRefused(t *testing.T) {
	runDiarists(t, func(t *testing.T, a, _ *diarist) {
		a.write(2)
		require.NoError(t, a.Snapshot().Error())
		var backup bytes.Buffer
		require.NoError(t, a.Node().Backup(t.Context(), &backup))
		a.stop()

		require.NoError(t, replicated.Recover(replicated.Config{Folder: a.disk.Folder(), Logger: a.config.Node.Logger}))
		require.ErrorContains(t, a.tryStart(), "is of another cluster")
		require.Empty(t, a.fsm.all())

		a.disk = disktest.New(1)
		require.ErrorContains(t, a.tryStart(), "the data directory has no log")
		require.ErrorContains(t, hashicorp.Restore(a.config, &backup), "the data directory has no log")

		a.emptyStore()
		a.config.Snapshots = a.store
		require.NoError(t, hashicorp.Restore(a.config, &backup))
		a.restart()
		a.write(5)
		a.restart()
		require.Equal(t, a.written, a.fsm.all())
	})
}

func TestShutdownWaitsForASnapshot(t *testing.T) {
	for stall, inTime := range map[time.Duration]bool{5 * time.Second: true, time.Minute: false} {
		runDiarists(t, func(t *testing.T, a, _ *diarist) {
			a.write(1)
			a.fsm.stall = stall
			running := a.Snapshot()
			synctest.Wait()
			waiting := a.Snapshot()
			synctest.Wait()

			if err := a.Shutdown().Error(); inTime {
				require.NoError(t, err)
				require.Equal(t, a.written, a.store.words)
			} else {
				require.ErrorContains(t, err, "still in use")
			}
			require.NoError(t, running.Error())
			require.Same(t, raft.ErrRaftShutdown, waiting.Error())
		})
	}
}

func TestInvalidSnapshotConfig(t *testing.T) {
	_, err := hashicorp.NewRaft(hashicorp.Config{UseSnapshotStore: true}, &list{})
	require.ErrorContains(t, err, "Snapshots is nil")
	_, err = hashicorp.NewRaft(hashicorp.Config{NoSnapshotRestoreOnStart: true}, &list{})
	require.ErrorContains(t, err, "only with UseSnapshotStore")
}

// The store of hashicorp/raft works, and the servers can adopt it one at a time.
func TestOnlySomeServersUseTheirStore(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		dir := f.TempDir()
		f.adjust = func(c *hashicorp.Config) {
			store, err := raft.NewFileSnapshotStore(dir, 1, &bytes.Buffer{})
			require.NoError(f, err)
			c.Snapshots, c.UseSnapshotStore = store, true
		}
		for range 3 {
			for range 3 {
				f.replicate(f.b, f.c)
			}
			require.NoError(f, f.c.Snapshot().Error())
			f.steps("stop", "start")
		}
		f.steps("remove", "add")
		f.replicate(f.b, f.c)
		f.steps("stop", "start")
		f.replicate(f.b, f.c)
	})
}

func TestCompactPassesALoadedStateToLaterServers(t *testing.T) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				net := transporttest.NewLocal(1)
				a, b := planDiarist(t, net, "a"), planDiarist(t, net, "b")
				a.config.Node.Log, b.config.Node.Log = log, log
				a.start().found().write(1)
				require.NoError(t, a.Snapshot().Error())
				for _, dump := range []string{"earlier", "dump"} { // with no command in between
					a.fsm.load(dump)
					require.NoError(t, a.Compact().Error())
				}
				status, err := a.Node().Status()
				require.NoError(t, err)
				require.Less(t, status.Log.Bytes, uint64(1<<20), "the log has no padding")
				a.restart()

				require.Same(t, raft.ErrNotLeader, b.start().Compact().Error())
				require.NoError(t, a.AddVoter(b.ID, b.Address, 0, 0).Error())
				settle()
				require.Equal(t, []string{"dump"}, b.fsm.all())
			})
		})
	}
}

func TestSnapshotSurvivesAPowerCutWithoutTheStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{T: t, net: transporttest.NewLocal(1), disks: map[string]*disktest.Disk{}, listed: []raft.Server{named("a")}}
		a, err := f.tryStart("a", "a")
		require.NoError(t, err)
		settle()
		require.NoError(t, a.Apply(nil, 0).Error())
		for i := range 2 { // with no command in between
			a.fsm.all = []item{{Data: fmt.Sprint("dump ", i)}}
			require.NoError(t, a.Snapshot().Error())
		}
		f.disks["a"].Crash()
		_ = a.Shutdown().Error() // it fails after a crash

		a = f.start("a", "a")
		settle()
		require.Equal(t, []item{{Data: "dump 1"}}, a.fsm.items())
	})
}

func TestSnapshotNeedsNoQuorum(t *testing.T) {
	run(t, func(c *cluster) {
		leader, _ := c.settle()
		require.NoError(c, leader.Apply(nil, 0).Error())
		c.net.Isolate(string(leader.ID))
		require.NoError(c, leader.Snapshot().Error())
		status, err := leader.Node().Status()
		require.NoError(c, err)
		require.Equal(c, status.Committed, status.Snapshot)
	})
}

package raft_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

// runSizes runs a test on one voter and on three. Each has applied "old", and the
// leader has no notification waiting.
func runSizes(t *testing.T, test func(c *cluster, leader *server)) {
	t.Helper()
	for name, voters := range map[string]int{"one": 1, "three": 3} {
		t.Run(name, func(t *testing.T) {
			run(t, func(c *cluster) {
				leader, _ := c.found(voters)
				c.write(leader, "old")
				drain(leader.notified)
				drain(leader.LeaderCh())
				test(c, leader)
			})
		})
	}
}

// requireSteadyLeader checks that the leader has led all the time, and that the
// state lasts: over a restart, and on a new server.
func (c *cluster) requireSteadyLeader(leader *server, state string) {
	c.Helper()
	c.write(leader, "next")
	c.requireState(c.servers, state+" next")
	require.Empty(c, drain(leader.LeaderCh()))
	require.Empty(c, drain(leader.notified))

	c.restart(c.servers...)
	c.join(c.settle(), "new")
	c.requireState(c.servers, state+" next")
	c.requireVoters(c.servers...)
}

func TestRestoreOfAnotherCluster(t *testing.T) {
	large := strings.Repeat("x", 600<<10) // several logs
	for name, state := range map[string]string{"small": "restored", "large": large} {
		t.Run(name, func(t *testing.T) {
			runSizes(t, func(c *cluster, leader *server) {
				const index = 1 << 40
				meta, source, timeout := backup(index, state)
				meta.Term = 99
				meta.Configuration.Servers = []raft.Server{{ID: "stranger", Address: "elsewhere"}}
				require.NoError(c, leader.Restore(meta, source, timeout))
				require.Equal(c, state, leader.fsm.state())
				require.Greater(c, leader.AppliedIndex(), uint64(index))
				c.requireSteadyLeader(leader, state)
			})
		})
	}
}

func TestRestoreOfAnOwnOlderSnapshot(t *testing.T) {
	runSizes(t, func(c *cluster, leader *server) {
		meta, source, err := leader.Snapshot().Open()
		require.NoError(c, err)
		c.write(leader, "mistake")
		before := leader.LastIndex()
		require.NoError(c, leader.Restore(meta, source, 0))
		require.Greater(c, leader.LastIndex(), before)
		c.requireSteadyLeader(leader, "old")
	})
}

func TestRestoreOfABadBackupChangesNothing(t *testing.T) {
	runSizes(t, func(c *cluster, leader *server) {
		meta, _, _ := backup(1, "ten bytes.")
		broken := io.MultiReader(strings.NewReader(strings.Repeat("x", 300<<10)), iotest.ErrReader(errInjected))
		require.ErrorContains(c, leader.Restore(meta, strings.NewReader("short"), 0), "read 5 bytes, expected 10")
		require.ErrorContains(c, leader.Restore(meta, strings.NewReader("far too long"), 0), "read 12 bytes, expected 10")
		require.ErrorIs(c, leader.Restore(meta, broken, 0), errInjected)
		require.ErrorIs(c, leader.Restore(backup(1, "unparsable")), errInjected)
		require.ErrorContains(c, leader.Restore(nil, nil, 0), "nil")
		require.ErrorContains(c, leader.Restore(&raft.SnapshotMeta{Version: 9}, broken, 0), "version 9")
		c.write(leader, "a")
		c.requireState(c.servers, "old a")

		require.NoError(c, leader.Restore(backup(1, "good")))
		c.requireSteadyLeader(leader, "good")
	})
}

func TestABackupThatTheFSMRefusesIsUndone(t *testing.T) {
	runSizes(t, func(c *cluster, leader *server) {
		err := leader.Restore(backup(1, "corrupt"))
		require.ErrorIs(c, err, errInjected)
		require.ErrorContains(c, err, "the earlier state is back")
		c.requireSteadyLeader(leader, "old")
	})
}

// loseState restores a backup that the FSM refuses, on a leader that cannot undo that.
func (c *cluster) loseState(leader *server) {
	c.Helper()
	leader.snapshots.keepsOne.Store(true)
	err := leader.Restore(backup(1, "corrupt"))
	require.ErrorIs(c, err, errInjected)
	require.ErrorContains(c, err, "until Restore is called with a valid backup")
}

func TestRestoreAfterABackupThatTheFSMRefuses(t *testing.T) {
	runSizes(t, func(c *cluster, leader *server) {
		c.loseState(leader)
		require.ErrorIs(c, c.wait(leader.Apply([]byte("void"), 0)), errInjected)
		require.Error(c, c.wait(leader.Snapshot()))
		pass(settleTime)

		require.NoError(c, leader.Restore(backup(1, "good")))
		c.requireSteadyLeader(leader, "good")
	})
}

// An operator's first reaction to the error may be a restart.
func TestRestartAfterABackupThatTheFSMRefuses(t *testing.T) {
	runSizes(t, func(c *cluster, leader *server) {
		c.loseState(leader)
		pass(settleTime)
		c.restart(c.servers...)
		require.NoError(c, c.settle().Restore(backup(1, "good")))
		c.requireState(c.servers, "good")
	})
}

func TestNewRaftFailsOnAnyOtherSnapshotThatTheFSMRefuses(t *testing.T) {
	run(t, func(c *cluster) {
		s, _ := c.found(1)
		c.write(s, "corrupt", "a", "b", "c")
		c.must(s.Snapshot())
		c.stop(s)
		_, err := raft.NewRaft(c.config(s), new(fsm), s.store, s.store, s.snapshots, s.transport)
		require.ErrorIs(c, err, errInjected)
	})
}

func TestRestoreReplacesEarlierCallsThatHaveNotFinished(t *testing.T) {
	runSizes(t, func(c *cluster, leader *server) {
		var last raft.Future
		for range 100 {
			last = leader.Apply([]byte("earlier"), 0)
		}
		require.NoError(c, leader.Restore(backup(1, "restored")))
		c.must(last)
		c.requireSteadyLeader(leader, "restored")
	})
}

func TestRestoreHoldsOtherCallsBack(t *testing.T) {
	runSizes(t, func(c *cluster, leader *server) {
		meta, _, _ := backup(1, "restored")
		source, sink := io.Pipe()
		restored := async(func() error { return leader.Restore(meta, source, 0) })
		pass(electionTimeout)
		command := leader.Apply([]byte("meanwhile"), 0)
		require.Same(c, raft.ErrEnqueueTimeout, leader.Restore(meta, strings.NewReader("a second"), electionTimeout))

		_, err := io.WriteString(sink, "restored")
		require.NoError(c, err)
		require.NoError(c, sink.Close())
		require.NoError(c, <-restored)
		c.must(command)
		c.requireSteadyLeader(leader, "restored meanwhile")
	})
}

// The next leader's log has a later term within the snapshot of the first, which is
// no contradiction: that entry is void.
func TestServerThatHasRestoredFollowsALeaderThatHasNot(t *testing.T) {
	run(t, func(c *cluster) {
		first, others := c.found(3)
		for _, s := range others {
			s.snapshots.stall.close()
		}
		restored := async(func() error { return first.Restore(backup(1, "restored")) })
		pass(electionTimeout)
		require.Equal(c, "restored", first.fsm.state())
		c.isolate(first, true)
		require.Same(c, raft.ErrLeadershipLost, <-restored)
		next := c.settle()
		c.isolate(first, false)
		pass(settleTime)
		require.Equal(c, next.Address, first.Leader())
		require.False(c, c.logged(first, "contradict"))

		for _, s := range others {
			s.snapshots.stall.open()
		}
		c.write(c.settle(), "a")
		c.requireState(c.servers, "restored a")
	})
}

func TestNextLeaderCompletesARestore(t *testing.T) {
	run(t, func(c *cluster) {
		leader, _ := c.found(3)
		c.write(leader, "old")
		leader.snapshots.failing.Store(true)
		require.ErrorIs(c, leader.Restore(backup(1, "restored")), raft.ErrLeadershipLost)
		c.stop(leader)
		c.write(c.settle(), "a")
		leader.snapshots.failing.Store(false)
		c.start(leader)
		c.requireState(c.servers, "restored a")
	})
}

// The FSM is tried again while the backup is still on its way to the followers.
func TestABackupThatTheFSMTakesAtASecondAttemptIsNotUndone(t *testing.T) {
	run(t, func(c *cluster) {
		leader, followers := c.found(3)
		c.write(leader, "old")
		leader.fsm.refusesOnce.Store(true)
		for _, s := range followers {
			s.snapshots.stall.close()
		}
		leader.fsm.stall.close()
		leader.Apply([]byte("older"), 0)
		pass(0)
		restored := async(func() error { return leader.Restore(backup(1, "backup")) })
		pass(time.Second)
		waiting := leader.Apply([]byte("acknowledged"), 0)
		leader.fsm.stall.open()
		pass(settleTime)
		for _, s := range followers {
			s.snapshots.stall.open()
		}

		c.must(waiting)
		err := <-restored
		c.requireState(c.servers, "backup acknowledged")
		require.NoError(c, err)
	})
}

func TestFSMGetsABackupThatWasStoredDespiteAnError(t *testing.T) {
	run(t, func(c *cluster) {
		leader, _ := c.found(3)
		c.write(leader, "old")
		leader.snapshots.failsAfterClose.Store(1000)
		require.ErrorIs(c, leader.Restore(backup(1000, "backup")), raft.ErrLeadershipLost)
		c.write(c.settle(), "new")
		c.requireState(c.servers, "backup new")
	})
}

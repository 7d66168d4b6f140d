package raft_test

import (
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

// sideloaded is an FSM whose state comes from outside the log.
type sideloaded struct{ state atomic.Pointer[[]byte] }

func (s *sideloaded) Apply(*raft.Log) any                 { return nil }
func (s *sideloaded) Snapshot() (raft.FSMSnapshot, error) { return s, nil }
func (s *sideloaded) Release()                            {}

func (s *sideloaded) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(*s.state.Load())
	return err
}

func (s *sideloaded) Restore(source io.ReadCloser) error {
	state, err := io.ReadAll(source)
	s.state.Store(&state)
	return err
}

// leaderAndOutsider returns the leader "a" of a cluster of one, and the server "b".
func leaderAndOutsider(t *testing.T, a, b raft.FSM) (leader, outsider *raft.Raft) {
	start := func(id raft.ServerID, fsm raft.FSM) (*raft.Raft, *raft.InmemTransport) {
		config := raft.DefaultConfig()
		config.LocalID = id
		config.LogOutput = io.Discard
		config.TrailingLogs = 1
		store := raft.NewInmemStore()
		_, transport := raft.NewInmemTransport(raft.ServerAddress(id))
		server, err := raft.NewRaft(config, fsm, store, store, raft.NewInmemSnapshotStore(), transport)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, server.Shutdown().Error()) })
		return server, transport
	}
	leader, leaderTransport := start("a", a)
	outsider, outsiderTransport := start("b", b)
	leaderTransport.Connect("b", outsiderTransport)
	alone := raft.Configuration{Servers: []raft.Server{{ID: "a", Address: "a"}}}
	require.NoError(t, leader.BootstrapCluster(alone).Error())
	require.True(t, <-leader.LeaderCh())
	return leader, outsider
}

// A follower of Liftbridge calls the leader while it applies a command, and sleeps for
// 10 s if the leader has not applied that yet. The time here is virtual.
func TestFollowersLearnOfTheLastCommitAfterCommitTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader, follower := leaderAndOutsider(t, new(sideloaded), new(sideloaded))
		require.NoError(t, leader.AddVoter("b", "b", 0, 0).Error())
		applied := leader.Apply(nil, 0)
		require.NoError(t, applied.Error())

		time.Sleep(raft.DefaultConfig().CommitTimeout - time.Millisecond)
		require.Less(t, follower.AppliedIndex(), applied.Index())
		time.Sleep(2 * time.Millisecond)
		require.Equal(t, applied.Index(), follower.AppliedIndex())
	})
}

// rqlite loads a database into its only server, and then trims the log, so that each
// later server gets the snapshot.
func TestAServerThatNeedsTrimmedLogsGetsTheSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var loaded, joined sideloaded
		first, _ := leaderAndOutsider(t, &loaded, &joined)

		database := []byte("loaded from a file")
		loaded.state.Store(&database)
		require.NoError(t, first.Apply(nil, time.Second).Error())
		require.NoError(t, first.Snapshot().Error())
		require.NoError(t, first.AddVoter("b", "b", 0, 0).Error())

		require.Equal(t, &database, joined.state.Load())
	})
}

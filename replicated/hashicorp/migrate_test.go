package hashicorp_test

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// consensus is what a service calls. Both libraries implement it.
type consensus interface {
	Apply([]byte, time.Duration) raft.ApplyFuture
	ApplyLog(raft.Log, time.Duration) raft.ApplyFuture
	Barrier(time.Duration) raft.Future
	VerifyLeader() raft.Future
	State() raft.RaftState
	Leader() raft.ServerAddress
	LeaderWithID() (raft.ServerAddress, raft.ServerID)
	LeaderCh() <-chan bool
	AddVoter(raft.ServerID, raft.ServerAddress, uint64, time.Duration) raft.IndexFuture
	AddNonvoter(raft.ServerID, raft.ServerAddress, uint64, time.Duration) raft.IndexFuture
	DemoteVoter(raft.ServerID, uint64, time.Duration) raft.IndexFuture
	RemoveServer(raft.ServerID, uint64, time.Duration) raft.IndexFuture
	GetConfiguration() raft.ConfigurationFuture
	LeadershipTransfer() raft.Future
	LeadershipTransferToServer(raft.ServerID, raft.ServerAddress) raft.Future
	Snapshot() raft.SnapshotFuture
	Stats() map[string]string
	AppliedIndex() uint64
	LastIndex() uint64
	CurrentTerm() uint64
	Shutdown() raft.Future
}

// service is one server of a replicated list. It has two versions, which differ
// only in how they start: startBefore and startAfter.
type service struct {
	raft consensus
	fsm  *list
	old  hashicorp.Stores
}

const electionTimeout = 200 * time.Millisecond

func (s *service) startBefore(t *testing.T, self raft.Server, servers []raft.Server, dir string) error {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = self.ID, io.Discard
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = electionTimeout, electionTimeout, electionTimeout
	logs := raft.NewInmemStore()
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, io.Discard)
	if err != nil {
		return err
	}
	transport, err := raft.NewTCPTransport(string(self.Address), nil, 3, 10*time.Second, io.Discard)
	if err != nil {
		return err
	}
	// Shutdown leaves the pooled connections open. Their goroutines at the peers would
	// end only if a garbage collection happened to close them before goleak looks.
	t.Cleanup(transport.CloseStreams)
	if err := raft.BootstrapCluster(config, logs, logs, snapshots, transport, raft.Configuration{Servers: servers}); err != nil {
		return err
	}
	s.old = hashicorp.Stores{ID: self.ID, Logs: logs, Snapshots: snapshots}
	s.raft, err = raft.NewRaft(config, s.fsm, logs, logs, snapshots, transport)
	return err
}

func (s *service) startAfter(self raft.Server, servers []raft.Server, dir string, backup io.Reader) (err error) {
	config := hashicorp.Config{LocalID: self.ID, Servers: servers}
	config.Node = replicated.Config{Dir: dir, ElectionTimeout: electionTimeout, SegmentBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler)}
	if backup != nil { // only at the first start
		if err := hashicorp.Restore(config, backup); err != nil {
			return err
		}
	}
	s.raft, err = hashicorp.NewRaft(config, s.fsm)
	return err
}

// onLeader calls f at the leader, and again if leadership changes.
func onLeader(t *testing.T, all []*service, f func(consensus) raft.Future) (leader *service) {
	t.Helper()
	require.Eventually(t, func() bool {
		i := slices.IndexFunc(all, func(s *service) bool { return s.raft.State() == raft.Leader })
		if i >= 0 {
			leader = all[i]
		}
		return i >= 0 && f(leader.raft).Error() == nil
	}, time.Minute, 5*time.Millisecond)
	return leader
}

func TestMigration(t *testing.T) {
	addresses, err := loopback.Addresses(3)
	require.NoError(t, err)
	var servers []raft.Server
	for i, address := range addresses {
		servers = append(servers, raft.Server{ID: raft.ServerID(fmt.Sprint("server-", i)), Address: raft.ServerAddress(address)})
	}
	var all []*service
	stop := func() {
		for _, s := range all {
			require.NoError(t, s.raft.Shutdown().Error())
		}
	}
	defer stop()
	start := func(f func(s *service, i int) error) {
		all = nil
		for i := range servers {
			s := &service{fsm: &list{}}
			require.NoError(t, f(s, i))
			all = append(all, s)
		}
	}
	add := func(text string) *service {
		return onLeader(t, all, func(r consensus) raft.Future { return r.Apply([]byte(text), 0) })
	}

	start(func(s *service, i int) error { return s.startBefore(t, servers[i], servers, t.TempDir()) })
	add("in the snapshot")
	leader := onLeader(t, all, func(r consensus) raft.Future { return r.Snapshot() })
	stale := all[(slices.Index(all, leader)+1)%3]
	require.NoError(t, stale.raft.Shutdown().Error())
	leader = add("only in the log")
	stop()

	var backup bytes.Buffer
	_, err = hashicorp.Import(&backup, &list{}, stale.old)
	require.Error(t, err)
	_, err = hashicorp.Import(&backup, &list{}, leader.old)
	require.ErrorContains(t, err, "expected a majority")
	wrongPaths := hashicorp.Stores{ID: leader.old.ID, Logs: raft.NewInmemStore(), Snapshots: raft.NewInmemSnapshotStore()}
	_, err = hashicorp.Import(&backup, &list{}, stale.old, wrongPaths)
	require.ErrorContains(t, err, "check their paths", "empty stores must not complete a majority")
	index, err := hashicorp.Import(&backup, &list{}, stale.old, leader.old)
	require.NoError(t, err)

	before, dirs := leader.fsm.items(), []string{t.TempDir(), t.TempDir(), t.TempDir()}
	start(func(s *service, i int) error {
		return s.startAfter(servers[i], servers, dirs[i], bytes.NewReader(backup.Bytes()))
	})
	for _, s := range all {
		require.Equal(t, before, s.fsm.items(), "when NewRaft returns")
	}
	after := add("on Tenet").fsm.items()
	require.Equal(t, before, after[:len(before)])
	require.Equal(t, index+1, after[len(before)].Index)
	require.Greater(t, index+1, before[len(before)-1].Index)
	require.Greater(t, after[len(before)].Term, before[len(before)-1].Term)

	stop()
	start(func(s *service, i int) error { return s.startAfter(servers[i], servers, dirs[i], nil) })
	require.Equal(t, after, onLeader(t, all, consensus.VerifyLeader).fsm.items())

	// A gap between the snapshot and the log must not be skipped.
	require.NoError(t, leader.old.Logs.DeleteRange(before[len(before)-1].Index, before[len(before)-1].Index))
	require.NoError(t, leader.old.Logs.StoreLog(&raft.Log{Index: index + 1, Term: 99, Type: raft.LogNoop}))
	_, err = hashicorp.Import(io.Discard, &list{}, stale.old, leader.old)
	require.ErrorIs(t, err, raft.ErrLogNotFound)
}

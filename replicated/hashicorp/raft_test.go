package hashicorp_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	tenetraft "github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// list is an FSM that stores its logs. Its response differs between servers.
type list struct {
	mu        sync.Mutex
	all       []item
	restores  int
	views     atomic.Int64 // that are not released
	snapshots error
}

type item struct {
	Index, Term      uint64
	Data, Extensions string
	At               int64
}

func (l *list) items() []item {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.all)
}

func (l *list) Apply(log *raft.Log) any {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, item{log.Index, log.Term, string(log.Data), string(log.Extensions), log.AppendedAt.UnixNano()})
	return fmt.Errorf("%p %s", l, log.Data)
}

func (l *list) Snapshot() (raft.FSMSnapshot, error) {
	if l.snapshots != nil {
		return nil, l.snapshots
	}
	l.views.Add(1)
	return view{l, l.items()}, nil
}

func (l *list) Restore(in io.ReadCloser) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all, l.restores = nil, l.restores+1
	return errors.Join(json.NewDecoder(in).Decode(&l.all), in.Close())
}

type view struct {
	*list
	copied []item
}

func (v view) Release() { v.views.Add(-1) }

func (v view) Persist(sink raft.SnapshotSink) error {
	defer func() { _ = sink.Cancel() }() // no effect after Close
	if err := json.NewEncoder(sink).Encode(v.copied); err != nil {
		return err
	}
	return sink.Close()
}

// batching is a list that accepts only batches.
type batching struct{ *list }

func (batching) Apply(*raft.Log) any { panic("Apply was called on a BatchingFSM") }

func (b batching) ApplyBatch(logs []*raft.Log) (responses []any) {
	for _, log := range logs {
		responses = append(responses, b.list.Apply(log))
	}
	return responses
}

// cluster is servers on simulated disks and network, in virtual time.
type cluster struct {
	*testing.T
	net     *transporttest.Net
	servers []*server
	batches bool
}

type server struct {
	*hashicorp.Raft
	raft.Server
	fsm    *list
	notify chan bool
}

func named(id string) raft.Server {
	return raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id + ":7000")}
}

func run(t *testing.T, f func(*cluster)) {
	for _, batches := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := &cluster{T: t, net: transporttest.NewLocal(1), batches: batches}
			for _, id := range []string{"a", "b", "c"} {
				c.start(id, false, named("a"), named("b"), named("c"))
			}
			f(c)
		})
	}
}

func (c *cluster) start(id string, join bool, servers ...raft.Server) *server {
	s := &server{Server: named(id), fsm: &list{}, notify: make(chan bool, 10)}
	var fsm raft.FSM = s.fsm
	if c.batches {
		fsm = batching{s.fsm}
	}
	log := replicated.Raft
	if !join { // keep no entries before a snapshot
		log = func(c replicated.LogConfig) (replog.Protocol, error) {
			return tenetraft.New(tenetraft.Config{Voters: c.Nodes, PreVote: true, CheckQuorum: true, NoTrailingEntries: true})
		}
	}
	var err error
	s.Raft, err = hashicorp.NewRaft(hashicorp.Config{LocalID: s.ID, Servers: servers, NotifyCh: s.notify, Node: replicated.Config{
		Join: join, Log: log, Folder: disktest.New(1).Folder(), Network: c.net.Host(id),
		SegmentBytes: 64 << 10, SnapshotBytes: 4 << 10, Logger: slog.New(slog.DiscardHandler),
	}}, fsm)
	require.NoError(c, err)
	c.Cleanup(func() {
		_ = s.Shutdown().Error() // some tests make the node fail
		require.Zero(c, s.fsm.views.Load(), "snapshots that were not released")
	})
	c.servers = append(c.servers, s)
	return s
}

// settle lets virtual time pass, and returns the leader and a follower.
func (c *cluster) settle() (leader, follower *server) {
	time.Sleep(10 * time.Second)
	for _, s := range c.servers {
		if s.State() == raft.Leader {
			leader = s
		} else if s.State() == raft.Follower && follower == nil {
			follower = s
		}
	}
	require.NotNil(c, leader)
	return leader, follower
}

func TestApplyKeepsOrderAndReturnsLocalResponses(t *testing.T) {
	run(t, func(c *cluster) {
		leader, follower := c.settle()
		require.Same(c, raft.ErrNotLeader, follower.Apply(nil, 0).Error())
		require.ErrorContains(c, leader.Apply(make([]byte, hashicorp.MaxCommand+1), 0).Error(), "expected at most")
		result, err := leader.Node().Do(c.Context(), "not an entry")
		require.NoError(c, err)
		require.Contains(c, result, "was ignored")

		var futures []raft.ApplyFuture
		for i := range 2500 { // more than two full batches
			futures = append(futures, leader.ApplyLog(raft.Log{Data: fmt.Append(nil, i), Extensions: []byte("x")}, 0))
		}
		require.NoError(c, leader.Barrier(0).Error())
		items := leader.fsm.items()
		require.Len(c, items, len(futures))
		for i, f := range futures {
			require.NoError(c, f.Error())
			require.EqualError(c, f.Response().(error), fmt.Sprintf("%p %d", leader.fsm, i))
			require.Equal(c, item{f.Index(), leader.CurrentTerm(), fmt.Sprint(i), "x", time.Now().UnixNano()}, items[i])
			require.EqualValues(c, i+1, f.Index())
		}
		c.settle()
		require.Equal(c, items, follower.fsm.items())
		require.Equal(c, "2500", follower.Stats()["applied_index"])

		meta, in, err := follower.Snapshot().Open()
		require.NoError(c, err)
		restored := &list{}
		require.NoError(c, restored.Restore(in))
		require.Equal(c, items, restored.items())
		require.EqualValues(c, 2500, meta.Index)
	})
}

func TestLeadership(t *testing.T) {
	run(t, func(c *cluster) {
		old, follower := c.settle()
		require.True(c, <-old.LeaderCh())
		require.NoError(c, old.VerifyLeader().Error())
		require.Same(c, raft.ErrNotLeader, follower.VerifyLeader().Error())
		address, id := follower.LeaderWithID()
		require.Equal(c, raft.Server{ID: id, Address: address}, old.Server)

		c.net.Isolate(string(old.ID))
		sent, verified := old.Apply([]byte("lost"), 0), old.VerifyLeader()
		synctest.Wait()
		var queued []raft.ApplyFuture
		for range 1025 {
			queued = append(queued, old.Apply([]byte("queued"), time.Millisecond))
		}
		require.Same(c, raft.ErrEnqueueTimeout, queued[1024].Error())
		require.Same(c, raft.ErrLeadershipLost, sent.Error())
		require.Same(c, raft.ErrLeadershipLost, verified.Error())
		require.Same(c, raft.ErrNotLeader, queued[1023].Error())
		require.False(c, <-old.LeaderCh())
		c.settle()
		c.net.Rejoin(string(old.ID))

		second, _ := c.settle()
		require.NoError(c, second.LeadershipTransferToServer(old.ID, old.Address).Error())
		require.Equal(c, []bool{true, false, true}, []bool{<-old.notify, <-old.notify, <-old.notify})
		require.NoError(c, old.Barrier(0).Error())
		require.Empty(c, old.fsm.items())
		require.NoError(c, old.LeadershipTransfer().Error())
		require.Equal(c, raft.Follower, old.State())
		require.NoError(c, old.Shutdown().Error())
		require.Same(c, raft.ErrRaftShutdown, old.Apply(nil, 0).Error())
	})
}

func TestMembership(t *testing.T) {
	run(t, func(c *cluster) {
		leader, follower := c.settle()
		for range 10 { // so that the new server needs a snapshot
			require.NoError(c, leader.Apply(make([]byte, 1<<10), 0).Error())
		}
		c.settle()
		d := c.start("d", true, named("d"), leader.Server)
		require.Same(c, raft.ErrNotLeader, follower.AddVoter(d.ID, d.Address, 0, 0).Error())
		require.ErrorIs(c, leader.AddVoter(d.ID, d.Address, 7, 0).Error(), errors.ErrUnsupported)
		require.NoError(c, leader.AddNonvoter(d.ID, d.Address, 0, 0).Error())
		c.settle()
		want := []raft.Server{named("a"), named("b"), named("c"), {Suffrage: raft.Nonvoter, ID: d.ID, Address: d.Address}}
		require.Equal(c, want, d.GetConfiguration().Configuration().Servers)
		require.NoError(c, leader.AddVoter(d.ID, d.Address, 0, 0).Error())
		require.NoError(c, leader.AddNonvoter(d.ID, d.Address, 0, 0).Error())
		require.Contains(c, leader.GetConfiguration().Configuration().Servers, d.Server)
		require.NoError(c, leader.RemoveServer(leader.ID, 0, 0).Error())

		next, _ := c.settle()
		require.Equal(c, raft.Shutdown, leader.State())
		require.NoError(c, next.Apply(nil, 0).Error())
		c.settle()
		require.Equal(c, next.fsm.items(), d.fsm.items())
		require.Positive(c, d.fsm.restores)

		// These two IDs have the same CRC-32.
		require.NoError(c, next.AddNonvoter("plumless", "e:7000", 0, 0).Error())
		require.ErrorContains(c, next.RemoveServer("buckeroo", 0, 0).Error(), "the same hash")
	})
}

func TestServersOverridesStoredAddresses(t *testing.T) {
	run(t, func(c *cluster) {
		leader, follower := c.settle()
		moved := raft.Server{ID: follower.ID, Address: "moved:7000"}
		d := c.start("d", true, named("d"), leader.Server, moved)
		require.NoError(c, leader.AddNonvoter(d.ID, d.Address, 0, 0).Error())
		c.settle()
		require.Contains(c, d.GetConfiguration().Configuration().Servers, moved)
	})
}

func TestRepeatedAddVoterNeedsAQuorum(t *testing.T) {
	run(t, func(c *cluster) {
		leader, follower := c.settle()
		require.NoError(c, leader.AddVoter(follower.ID, follower.Address, 0, 0).Error())
		c.net.Isolate(string(leader.ID))
		require.Error(c, leader.AddVoter(follower.ID, follower.Address, 0, time.Minute).Error())
	})
}

func TestFailedSnapshotIsReported(t *testing.T) {
	run(t, func(c *cluster) {
		leader, follower := c.settle()
		follower.fsm.snapshots = errors.New("no snapshot")
		require.NoError(c, leader.Apply(make([]byte, 8<<10), 0).Error())
		c.settle()
		require.Equal(c, raft.Follower, follower.State())
		status, err := follower.Node().Status()
		require.NoError(c, err)
		require.Len(c, status.Warnings, 1)
		require.Contains(c, status.Warnings[0], "no snapshot")
	})
}

func TestInvalidConfig(t *testing.T) {
	_, err := hashicorp.NewRaft(hashicorp.Config{LocalID: "z", Servers: []raft.Server{named("a"), named("a"), {}, {ID: "b", Suffrage: raft.Nonvoter}}}, &list{})
	for _, want := range []string{"listed twice", "invalid server ID", "expected a voter", "not in Servers"} {
		require.ErrorContains(t, err, want)
	}
}

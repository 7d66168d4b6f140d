package replicatedtest_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// farm is a cluster of servers, of which the first founders are initial members.
// Each runs group 1.
type farm struct {
	t        *testing.T
	log      replicated.Log
	founders machine.NodeID
	net      *transporttest.Net
	disks    map[machine.NodeID]*disktest.Disk
	servers  map[machine.NodeID]*replicated.Server
	first    map[machine.NodeID]*replicated.Node
	change   func(*replicated.Config)
}

func runFarm(t *testing.T, log replicated.Log, founders machine.NodeID, test func(*testing.T, *farm)) {
	synctest.Test(t, func(t *testing.T) {
		f := &farm{
			t: t, log: log, founders: founders, net: transporttest.NewLocal(1), change: func(*replicated.Config) {},
			disks: map[machine.NodeID]*disktest.Disk{}, servers: map[machine.NodeID]*replicated.Server{}, first: map[machine.NodeID]*replicated.Node{},
		}
		defer func() {
			for _, s := range f.servers {
				_ = s.Close() // its disk may have crashed
			}
		}()
		for id := range founders {
			f.open(id + 1)
		}
		test(t, f)
	})
}

func farmsOfBothLogs(t *testing.T, founders machine.NodeID, test func(*testing.T, *farm)) {
	t.Run("raft", func(t *testing.T) { runFarm(t, replicated.Raft, founders, test) })
	t.Run("multipaxos", func(t *testing.T) { runFarm(t, replicated.MultiPaxos, founders, test) })
}

func addressOf(id machine.NodeID) string { return replicatedtest.Host(id) + ":7000" }

func (f *farm) config(id machine.NodeID) replicated.Config {
	if f.disks[id] == nil {
		f.disks[id] = disktest.New(uint64(id))
	}
	c := replicated.Config{
		ID: id, Peers: replicated.Peers{id: addressOf(id)}, Join: id > f.founders, Log: f.log, SegmentBytes: 32 << 10, SnapshotBytes: 4 << 10,
		Folder: f.disks[id].Folder(), Network: f.net.Host(replicatedtest.Host(id)),
	}
	for other := range f.founders {
		c.Peers[other+1] = addressOf(other + 1)
	}
	f.change(&c)
	return c
}

func (f *farm) open(id machine.NodeID) {
	s, err := replicated.Open(f.config(id))
	require.NoError(f.t, err)
	f.servers[id] = s
	f.first[id] = f.start(id, 1)
}

func (f *farm) start(id machine.NodeID, group uint64) *replicated.Node {
	n, err := f.servers[id].Start(f.t.Context(), group, newCounter())
	require.NoError(f.t, err)
	return n
}

func (f *farm) create(id machine.NodeID, group uint64, members ...machine.NodeID) *replicated.Node {
	n, err := f.servers[id].Create(f.t.Context(), group, members, newCounter())
	require.NoError(f.t, err)
	return n
}

func (f *farm) join(id machine.NodeID) {
	f.open(id)
	require.NoError(f.t, f.first[1].Add(f.within(time.Minute), replicated.Member{ID: id, Kind: replicated.Learner, Address: addressOf(id)}))
}

func (f *farm) crash(id machine.NodeID) {
	f.net.Crash(replicatedtest.Host(id))
	f.disks[id].Crash()
	_ = f.servers[id].Close() // its disk is gone
}

func (f *farm) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(f.t.Context(), d)
	f.t.Cleanup(cancel)
	return ctx
}

// add adds 1 to a counter, with a command of about 500 bytes, and checks the sum.
func (f *farm) add(to interface {
	Do(context.Context, string) (string, error)
}, want int,
) {
	f.t.Helper()
	got, err := to.Do(f.within(time.Minute), strings.Repeat("0", 500)+"1")
	require.NoError(f.t, err)
	require.Equal(f.t, fmt.Sprint(want), got)
}

func (f *farm) directories(id machine.NodeID) []string {
	subs, err := f.disks[id].Folder().Subs()
	require.NoError(f.t, err)
	return subs
}

//go:build extended

package raft_test

import (
	"runtime"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

const commandBytes = 64 << 10

// diskStore stands for a store on disk: it keeps no bytes of commands in memory.
type diskStore struct{ *raft.InmemStore }

func (s diskStore) StoreLogs(logs []*raft.Log) error {
	for _, log := range logs {
		stored := *log
		if log.Type == raft.LogCommand {
			stored.Data = nil
		}
		if err := s.StoreLog(&stored); err != nil {
			return err
		}
	}
	return nil
}

func (s diskStore) GetLog(index uint64, log *raft.Log) error {
	err := s.InmemStore.GetLog(index, log)
	if log.Type == raft.LogCommand {
		log.Data = make([]byte, commandBytes)
	}
	return err
}

// unsavable counts bytes, and fails each snapshot.
type unsavable struct {
	raft.FSM
	bytes atomic.Int64
}

func (f *unsavable) Apply(log *raft.Log) any           { return f.bytes.Add(int64(len(log.Data))) }
func (*unsavable) Snapshot() (raft.FSMSnapshot, error) { return nil, errInjected }

func liveHeap() int64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestMemoryIsBoundedWithoutSnapshots(t *testing.T) {
	const written = 200 << 20
	run(t, func(c *cluster) {
		fsms := map[*server]*unsavable{}
		start := func(s *server) {
			fsms[s] = new(unsavable)
			_, s.transport = raft.NewInmemTransport(s.Address)
			r, err := raft.NewRaft(c.config(s), fsms[s], diskStore{s.store.InmemStore}, s.store, s.snapshots, s.transport)
			require.NoError(c, err)
			s.api = r
			s.stopped = false
			c.connect()
		}
		for _, id := range []string{"a", "b", "c"} {
			start(c.plan(id))
		}
		c.must(c.servers[0].BootstrapCluster(configurationOf(c.servers...)))
		leader := c.settle()
		absent := without(c.servers, leader)[0]
		c.stop(absent)
		before := liveHeap()

		for range written / commandBytes {
			c.must(leader.Apply(make([]byte, commandBytes), 0))
		}
		require.ErrorIs(c, c.wait(leader.Snapshot()), errInjected)
		start(absent)
		c.settle()
		require.EqualValues(c, written, fsms[absent].bytes.Load())
		require.Less(c, liveHeap()-before, int64(16<<20), "three servers, after the writes")

		c.stop(c.servers...)
		for _, s := range c.servers {
			start(s)
		}
		require.Less(c, liveHeap()-before, int64(64<<20), "three servers, after a restart")
		c.settle()
		require.EqualValues(c, written, fsms[leader].bytes.Load())
	})
}

//go:build extended

package cluster

import (
	"bytes"
	"context"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestRestoreAfterTheLossOfAMajority(t *testing.T) {
	simulate(t, 6, func(c *Config) { c.Eventual.Partitions = 1 }, func(t *testing.T, w *world) {
		ctx, session, c := within(t, time.Hour), new(kv.Session), w.client(nil, 1)
		large, limits := strings.Repeat("x", 400<<10), kv.Limits{Total: 1 << 28, History: 1 << 20}
		require.NoError(t, c.Shards().Resize(ctx, limits))
		for _, key := range []string{"a", "b", "c", "d", "z\xff"} {
			require.NoError(t, c.Txn(ctx, func(t *kv.Txn) error { return t.Put(key, key+large) }))
		}
		lease, err := c.Lease(ctx, time.Hour)
		require.NoError(t, err)
		_, err = kv.In[int](c, "").WithLease(lease.ID()).Put(ctx, "leased", 1)
		require.NoError(t, err)
		for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
			for _, value := range []string{"1", "3", "2"} {
				require.NoError(t, c.Weak(level).Write(kv.WithSession(ctx, session), kv.Write{Key: "k", Value: value}))
			}
		}
		old, err := c.Weak(kv.Causal).Read(ctx, "k")
		require.NoError(t, err)
		var backup bytes.Buffer
		info, err := c.Backup(ctx, &backup)
		require.NoError(t, err)
		require.Equal(t, []uint64{5, 1, 1, 1}, append(info.Keys[:], info.Leased))
		last, err := kv.In[int](c, "").Put(ctx, "a", 1)
		require.NoError(t, err)

		w.crash(2)
		w.crash(3)
		require.ErrorContains(t, w.at(1).Change(within(t, 5*time.Second), memberList(1, 4, 5)...), "restore a backup")
		w.crash(1)
		_, err = Restore(w.config(1), bytes.NewReader(backup.Bytes()))
		require.ErrorContains(t, err, "expected an empty directory")

		w.change = func(c *Config) {
			small(c)
			c.Peers, c.ReplicationFactor = replicated.Peers{1: address(1), 2: address(2)}, 1
		}
		for id := machine.NodeID(1); id <= 2; id++ {
			w.disks[id] = disktest.New(uint64(id))
			_, err = Restore(w.config(id), bytes.NewReader(backup.Bytes()[:backup.Len()-1]))
			require.ErrorIs(t, err, replicated.ErrBackup)
			_, err = Start(ctx, w.config(id))
			require.ErrorIs(t, err, host.ErrUnfinished)
			_, err = Restore(w.config(id), bytes.NewReader(backup.Bytes()))
			require.NoError(t, err)
		}
		// The first start is interrupted while the keys are loaded.
		start := func(ctx context.Context) (errs [2]error) {
			var both sync.WaitGroup
			for i, config := range []Config{w.config(1), w.config(2)} {
				both.Go(func() {
					var s *Store
					if s, errs[i] = Start(ctx, config); s != nil {
						w.mu.Lock()
						defer w.mu.Unlock()
						w.nodes[config.ID] = s
					}
				})
			}
			both.Wait()
			return errs
		}
		w.net.Slow(name(1), name(2), 200<<10)
		for _, err := range start(within(t, 7*time.Second)) {
			require.ErrorContains(t, err, "the restore is not complete")
		}
		w.net.Slow(name(1), name(2), 1<<30)
		require.Equal(t, [2]error{}, start(ctx))
		w.crash(2)
		w.start(2) // it does not wait again

		require.ErrorContains(t, c.Weak(kv.Causal).Write(ctx, kv.Write{Key: "k"}), "call Dial again")
		c = w.client(nil, 2)
		a, err := c.Get(ctx, kv.Get(kv.Prefix("")), 0)
		require.NoError(t, err)
		require.Len(t, a.Results[0].Pairs, 5)
		for _, p := range a.Results[0].Pairs {
			require.True(t, p.Value == p.Key+large && p.ModRevision > last+1<<40, "key %q at revision %d", p.Key, p.ModRevision)
		}
		info, err = c.Backup(ctx, io.Discard)
		require.NoError(t, err)
		require.Equal(t, limits, info.Limits)
		fresh := kv.WithSession(ctx, new(kv.Session))
		for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
			require.Equal(t, []string{"1", "3", "2"}, siblings(fresh, t, c, level, "k"))
			_, err := kv.In[int](c, "", level).LastWriteWins().Update(fresh, "k", func(n int) (int, error) { return n + 2, nil })
			require.NoError(t, err)
			require.Equal(t, []string{"4"}, siblings(fresh, t, w.at(1), level, "k"))
		}
		_, err = c.Weak(kv.Causal).Read(kv.WithSession(ctx, session), "k")
		require.ErrorIs(t, err, kv.ErrToken)
		require.ErrorIs(t, c.Weak(kv.Causal).Write(ctx, kv.Write{Key: "k", Context: old.Context}), causal.ErrContext)
	})
}

func TestSnapshotsAreLimited(t *testing.T) {
	simulate(t, 1, func(c *Config) {
		small(c)
		placed(c)
		c.ReplicationFactor, c.Quiet, c.Eventual.Heartbeat = 1, true, time.Second
	}, func(t *testing.T, w *world) {
		ctx := within(t, time.Hour)
		w.settle(1, 2, 3)
		s := w.at(w.at(1).Shards().Layout().Shards[0].Nodes[0]%3 + 1) // it has no replica
		for range 4 {
			var open []*shard.Snapshot
			for range 8 {
				snapshot, err := s.Shards().Snapshot(ctx)
				require.NoError(t, err)
				open = append(open, snapshot)
			}
			_, err := s.Backup(ctx, io.Discard)
			require.ErrorContains(t, err, "8 snapshots or backups in progress")
			for _, snapshot := range open {
				snapshot.Close()
				snapshot.Close()
			}
		}
		_, err := s.Backup(within(t, 5*time.Second), io.Discard)
		require.ErrorContains(t, err, "keeps 32 snapshots or backups")
		_, err = s.Backup(ctx, io.Discard)
		require.NoError(t, err, "it waits until they expire")
	})
}

func TestASnapshotKeepsItsPartsWhileItWaitsForAShard(t *testing.T) {
	simulate(t, 1, func(c *Config) {
		small(c)
		placed(c)
		c.ReplicationFactor, c.Quiet, c.Eventual.Heartbeat = 1, true, time.Second
	}, func(t *testing.T, w *world) {
		ctx, s := within(t, time.Hour), w.at(1).Shards()
		w.settle(1, 2, 3)
		require.NoError(t, s.Split(ctx, "m"))
		require.NoError(t, s.Move(ctx, "a", 2))
		require.NoError(t, s.Move(ctx, "z", 3))
		w.net.Isolate(name(3))
		time.AfterFunc(70*time.Second, func() { w.net.Rejoin(name(3)) })
		began := time.Now()
		snapshot, err := s.Snapshot(ctx)
		require.NoError(t, err)
		defer snapshot.Close()
		require.Greater(t, time.Since(began), time.Minute) // virtual
		for _, err := range snapshot.Pairs(ctx) {
			require.NoError(t, err)
		}
	})
}

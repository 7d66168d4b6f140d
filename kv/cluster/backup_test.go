package cluster

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// pausing calls pause before its second write, which follows the snapshot.
type pausing struct {
	bytes.Buffer
	pause func()
}

func (p *pausing) Write(b []byte) (int, error) {
	if p.Len() == len(BackupFormat) {
		p.pause()
	}
	return p.Buffer.Write(b)
}

func requireBalanced(t *testing.T, backup io.Reader) {
	sum := 0
	info, err := readBackup(backup, func(BackupInfo) error { return nil }, func(_ kv.Consistency, entries []entry) error {
		for _, e := range entries {
			n, _ := strconv.Atoi(e.values[0]) // the sum shows a failure
			sum += n
		}
		return nil
	})
	require.NoError(t, err)
	require.Equal(t, []int{accounts, 10 * accounts}, []int{int(info.Keys[kv.Strong]), sum})
}

func TestABackupIsOneSnapshotDuringHandoffs(t *testing.T) {
	simulate(t, 5, func(c *Config) { small(c); placed(c); c.ReplicationFactor = 1 }, func(t *testing.T, w *world) {
		ctx, s := within(t, time.Hour), w.at(1).Shards()
		defer bank(t, s, w.at(2).Shards(), w.at(3).Shards())()
		require.NoError(t, s.Split(ctx, "10"))
		rearrange := func() {
			assert.NoError(t, s.Split(ctx, "05"))
			assert.NoError(t, s.Move(ctx, "00", 1))
			assert.NoError(t, s.Move(ctx, "15", 3))
			assert.NoError(t, s.Merge(ctx, "05"))
			assert.NoError(t, s.Move(ctx, "15", 2))
		}
		moving, moved := context.WithCancel(ctx)
		go func() { defer moved(); rearrange() }()
		for i := 0; moving.Err() == nil || i < 20; i++ {
			var b bytes.Buffer
			_, err := w.at(machine.NodeID(1+i%3)).Backup(ctx, &b)
			require.NoError(t, err)
			requireBalanced(t, &b)
		}
		// The shards of this snapshot are destroyed before it is read.
		slow := &pausing{pause: func() { rearrange(); w.settle(1, 2, 3) }}
		_, err := w.at(1).Backup(ctx, slow)
		require.NoError(t, err)
		requireBalanced(t, slow)
	})
}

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
			_, err := kv.In[int](c, "", level).Update(fresh, "k", func(n int) (int, error) { return n + 2, nil })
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

func TestASloppyBackupNeedsTheOwnersOfEachKey(t *testing.T) {
	simulate(t, 1, func(c *Config) {
		c.Splits, c.Eventual.Partitions, c.Eventual.Replicas, c.Eventual.Sloppy = nil, 8, 1, true
	}, func(t *testing.T, w *world) {
		ctx := within(t, time.Hour)
		for i := range 20 {
			_, err := kv.In[int](w.at(1), "", kv.Eventual).Put(ctx, strconv.Itoa(i), i)
			require.NoError(t, err)
		}
		info, err := w.at(1).Backup(ctx, io.Discard)
		require.NoError(t, err)
		require.EqualValues(t, 20, info.Keys[kv.Eventual])

		w.crash(3)
		_, err = w.at(1).Backup(ctx, io.Discard)
		require.ErrorIs(t, err, eventual.ErrUnavailable)
		failed := 0
		for i := range 20 { // as if the node had stopped after the keys were listed
			if found, err := w.at(1).eventual.StrictRead(ctx, strconv.Itoa(i)); err != nil {
				failed++
			} else {
				require.Len(t, found.Values, 1)
			}
		}
		require.NotZero(t, failed)
	})
}

func TestANodeOfTheOldStoreDoesNotCompleteARestore(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		var backup bytes.Buffer
		_, err := w.at(1).Backup(within(t, time.Minute), &backup)
		require.NoError(t, err)
		w.crash(1)
		w.crash(2)
		w.disks[2] = disktest.New(2)
		_, err = Restore(w.config(2), &backup)
		require.NoError(t, err)
		s, err := Start(within(t, 10*time.Second), w.config(2))
		if s != nil {
			w.nodes[2] = s
		}
		require.ErrorContains(t, err, "the restore is not complete")
	})
}

func TestOtherKeysDoNotHideThoseOfTheBackup(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		ctx := within(t, time.Minute)
		require.NoError(t, w.at(1).loadStrong(ctx, []entry{{"b", []string{"1"}}, {"c", []string{"1"}}}))
		require.NoError(t, w.at(1).loadStrong(ctx, []entry{{"a", []string{"1"}}, {"d", []string{"1"}}}))
		all, _, err := kv.In[int](w.at(1), "").All(ctx)
		require.NoError(t, err)
		require.Len(t, all, 4)
	})
}

func TestEveryTruncationAndFlippedBitIsDetected(t *testing.T) {
	b := bytes.NewBufferString(BackupFormat)
	w := &backupWriter{w: b}
	require.NoError(t, w.describe(tagHead))
	for level := range kv.Eventual + 1 {
		require.NoError(t, w.add(level, entry{"k", []string{"v"}}))
	}
	require.NoError(t, w.describe(tagEnd))
	_, err := CheckBackup(bytes.NewReader(b.Bytes()))
	require.NoError(t, err)
	for i := range b.Len() {
		flipped := slices.Clone(b.Bytes())
		flipped[i] ^= 1 << (i % 8)
		for _, bad := range [][]byte{b.Bytes()[:i], flipped, append(slices.Clone(b.Bytes()), byte(i))} {
			_, err := CheckBackup(bytes.NewReader(bad))
			require.ErrorIs(t, err, replicated.ErrBackup, fmt.Sprint(i))
		}
	}
}

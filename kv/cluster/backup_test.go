package cluster

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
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

package pebblestore

import (
	"crypto/rand"
	"fmt"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// withBlob returns a closed database, and the name of its blob file.
func withBlob(t *testing.T) (fs *vfs.MemFS, name string) {
	fs = vfs.NewMem()
	db, state := open(t, fs, 0)
	fill(t, state, 10, 1000)
	require.NoError(t, db.Commit(nil, ""))
	require.NoError(t, db.Close())
	names, err := fs.List("kv")
	require.NoError(t, err)
	return fs, "kv/" + names[slices.IndexFunc(names, isBlob)]
}

func TestACorruptBlobFileIsAFailure(t *testing.T) {
	for part, offset := range map[string]int{"value": 10, "index": -50, "footer": -10} {
		t.Run(part, func(t *testing.T) {
			fs, name := withBlob(t)
			data, err := fs.UnsafeGetFileDataBuffer(name)
			require.NoError(t, err)
			data[(len(data)+offset)%len(data)]++

			db, state := open(t, fs, 0)
			require.Error(t, state.Get(kv.Get(kv.Prefix(""))).Err())
			require.ErrorContains(t, db.Close(), "checksum")
		})
	}
}

func TestAMissingBlobFileIsAFailure(t *testing.T) {
	fs, name := withBlob(t)
	db, state := open(t, fs, 0)
	require.NoError(t, fs.Remove(name))
	require.Error(t, state.Get(kv.Get(kv.Prefix(""))).Err())
	require.ErrorContains(t, db.Close(), name)

	_, _, err := Open(db.options)
	require.ErrorContains(t, err, "a blob file is missing")
}

// noise returns a value that cannot be compressed.
func noise(size int) string {
	b := make([]byte, size)
	_, _ = rand.Read(b) // it never fails
	return string(b)
}

func TestBlobSpaceIsReclaimedAfterAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var full atomic.Bool
		var failures atomic.Int64
		db, state := open(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpCreate && isBlob(op.Path) && full.Load() && failures.Add(1) < 1000 {
				return syscall.ENOSPC
			}
			return nil
		})), 0)
		defer func() { require.NoError(t, db.Close()) }()
		flushAfter := func(d time.Duration) { // Pebble looks for work after a flush
			time.Sleep(d)
			require.NoError(t, db.Commit(nil, ""))
			require.NoError(t, db.Sync())
			synctest.Wait()
		}
		for i := range 100 {
			do(t, state, then(kv.Put(fmt.Sprint(i/10), noise(4000))))
		}
		flushAfter(0)
		do(t, state, kv.Compact{Revision: state.Revision()})
		require.NoError(t, db.Commit(nil, ""))
		require.NoError(t, db.Sweep(t.Context()))
		require.NoError(t, db.pebble.Compact(t.Context(), []byte{0}, []byte{0xff}, false))
		size, want := db.Size(), image(t, state)

		full.Store(true)
		flushAfter(2 * time.Minute)
		require.EqualValues(t, 1, failures.Load())
		full.Store(false)
		flushAfter(rewritePause)
		require.Less(t, db.Size(), size/3)
		require.Equal(t, want, image(t, state))
	})
}

package pebblestore

import (
	"fmt"
	"strings"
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

// fullDisk fails the matching operations with ENOSPC while full is set.
type fullDisk struct {
	vfs.FS
	full atomic.Bool
}

func newFullDisk(fails func(errorfs.Op) bool) *fullDisk {
	d := &fullDisk{}
	d.FS = errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if d.full.Load() && fails(op) {
			return syscall.ENOSPC
		}
		return nil
	}))
	return d
}

func writesOutput(op errorfs.Op) bool {
	return (op.Kind == errorfs.OpFileWrite || op.Kind == errorfs.OpFilePreallocate) && isOutput(op.Path)
}

func TestFailedFlushesLeaveNoFiles(t *testing.T) {
	for name, fails := range map[string]func(errorfs.Op) bool{
		"blob write": func(op errorfs.Op) bool { return op.Kind == errorfs.OpFileWrite && isBlob(op.Path) },
		"any write":  writesOutput,
		"table sync": func(op errorfs.Op) bool {
			return op.Kind == errorfs.OpFileSyncData && strings.HasSuffix(op.Path, ".sst")
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := newFullDisk(fails)
				db, state := open(t, disk, 0)
				for i := range 10 {
					do(t, state, then(kv.Put(fmt.Sprint(i), noise(4000))))
				}
				require.NoError(t, db.Commit(nil, ""))
				want := image(t, state)

				disk.full.Store(true)
				time.AfterFunc(10*time.Second, func() { disk.full.Store(false) })
				require.NoError(t, db.Sync())
				require.ErrorIs(t, db.Problem(), syscall.ENOSPC)
				time.Sleep(2 * retryGap) // virtual
				require.NoError(t, db.Problem())

				names, err := disk.List("kv")
				require.NoError(t, err)
				require.Less(t, len(names), 20, "100 flushes have failed")
				require.NoError(t, db.Close())
				db, state = open(t, disk, 0)
				require.Equal(t, want, image(t, state))
				require.NoError(t, db.Close())
			})
		})
	}
}

// The blob file is so small that its first write is also its last.
func TestASmallBlobFileOnAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newFullDisk(writesOutput)
		db, state := open(t, disk, 0)
		do(t, state, then(kv.Put("k", noise(1000))))
		require.NoError(t, db.Commit(nil, ""))
		disk.full.Store(true)
		time.AfterFunc(time.Second, func() { disk.full.Store(false) })
		require.NoError(t, db.Sync())
		require.NoError(t, db.Close())
	})
}

// overfill writes twice what the write buffers hold, or until the DB fails.
func overfill(db *DB, state *kv.State) error {
	const size = 4000
	for i := range 2 * maxMemTables * db.options.MemTable / size {
		state.Apply(0, kv.Command{Do: then(kv.Put(fmt.Sprint(i), noise(size)))}.Encode())
		if err := db.Commit(nil, ""); err != nil {
			return err
		}
	}
	return nil
}

func TestAWriteStallEnds(t *testing.T) {
	for lasts, want := range map[time.Duration]error{2 * retryTimeout: nil, time.Hour: syscall.ENOSPC} {
		t.Run(lasts.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := newFullDisk(writesOutput)
				db, state := open(t, disk, 0)
				// The sweeper's first pass would wait for a mutex, which stops virtual time.
				synctest.Wait()
				disk.full.Store(true)
				defer time.AfterFunc(lasts, func() { disk.full.Store(false) }).Stop()

				defer time.AfterFunc(3*retryTimeout, db.StopWaiting).Stop()

				written := make(chan error, 1)
				go func() { written <- overfill(db, state) }()
				time.Sleep(time.Second) // virtual
				require.Empty(t, written, "writes wait, so that memory stays bounded")

				require.ErrorIs(t, <-written, want)
				require.ErrorIs(t, db.Close(), want)
				require.Equal(t, want != nil, disk.full.Load(), "neither has waited for space")

				disk.full.Store(false)
				db, _ = open(t, disk, 0) // the directory is unlocked
				require.NoError(t, db.Close())
			})
		})
	}
}

// Compactions have failed for longer than flushes may.
func TestOnlyBlockedWritesFailTheStore(t *testing.T) {
	for name, flush := range map[string]func(*testing.T, *DB, *fullDisk){
		"an empty flush": func(t *testing.T, db *DB, _ *fullDisk) {
			require.NoError(t, db.Sync())
		},
		"a flush that fails briefly": func(t *testing.T, db *DB, disk *fullDisk) {
			disk.full.Store(true)
			time.AfterFunc(time.Second, func() { disk.full.Store(false) })
			require.NoError(t, db.Commit(nil, "changed"))
			require.NoError(t, db.Sync())
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := newFullDisk(writesOutput)
				db, _ := open(t, disk, 0)
				require.NoError(t, db.Sync())
				failCompactions := func() {
					for range 2 * retryTimeout / time.Second {
						db.backgroundError(syscall.ENOSPC)
						time.Sleep(time.Second) // virtual
					}
				}
				failCompactions()
				flush(t, db, disk)
				failCompactions()
				require.ErrorIs(t, db.Problem(), syscall.ENOSPC)
				require.NoError(t, db.Close())
			})
		})
	}
}

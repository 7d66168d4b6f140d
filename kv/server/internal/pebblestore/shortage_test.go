package pebblestore

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

func TestAShortageRefusesThenPausesCommandsAndLeavesReads(t *testing.T) {
	for name, fails := range map[string]func(errorfs.Op) bool{
		"tables": writesOutput,
		"manifest": func(op errorfs.Op) bool {
			return op.Kind == errorfs.OpFileWrite && strings.Contains(op.Path, "MANIFEST")
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := newFullDisk(fails)
				db, state := open(t, disk, 0)
				synctest.Wait()
				disk.full.Store(true)

				const size = 4000
				puts, refusedAt := int64(0), int64(0)
				for ; db.Paused() == nil; puts++ {
					require.Less(t, puts*size, 2*maxMemTables*db.options.MemTable, "memory is bounded")
					do(t, state, then(kv.Put(fmt.Sprint(puts), noise(size))))
					require.NoError(t, db.Commit(nil, ""))
					time.Sleep(time.Millisecond) // virtual, so that a flush has failed by then
					if db.Full() == nil {
						refusedAt = puts
					}
				}
				require.Greater(t, refusedAt*size, db.options.MemTable, "a brief shortage refuses nothing")
				require.Greater(t, (puts-refusedAt)*size, db.options.MemTable, "accepted commands still fit")

				resumed := make(chan struct{}, 1)
				go func() {
					db.AwaitSpace()
					resumed <- struct{}{}
				}()
				want := image(t, state)
				for range 4 {
					time.Sleep(retryTimeout / 2) // virtual
					require.Empty(t, resumed)
					require.ErrorIs(t, db.Full(), syscall.ENOSPC)
					require.ErrorContains(t, db.Problem(), "accepts no new writes until you free space")
					require.Equal(t, want, image(t, state))
					db.Size() // must not wait either
				}

				disk.full.Store(false)
				<-resumed
				require.NoError(t, db.Full())
				time.Sleep(2 * retryGap) // virtual
				require.NoError(t, db.Problem())
				require.NoError(t, db.Close())
				db, state = open(t, disk, 0)
				require.Equal(t, want, image(t, state))
				require.NoError(t, db.Close())
			})
		})
	}
}

// sparingDisk is a full disk on which only the files that come from a spare have space.
type sparingDisk struct{ *fullDisk }

func (d sparingDisk) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return d.Unwrap().ReuseForWrite(from, to, category)
}

func TestTheReserveLetsTheStoreOpenOnceOnAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := sparingDisk{newFullDisk(func(op errorfs.Op) bool {
			allocates := op.Kind == errorfs.OpFileWrite || op.Kind == errorfs.OpFilePreallocate
			return allocates && !isOutput(op.Path) && !strings.HasSuffix(op.Path, ".log") // so that Close succeeds
		})}
		restart := func() error {
			db, _, err := Open(Options{Dir: "kv", FS: disk, Logger: discard, Cache: 1 << 20, MemTable: 256 << 10, Reserve: 4096})
			if err != nil {
				return err
			}
			return db.Close()
		}
		for range 2 { // the reserve returns with the space
			disk.full.Store(false)
			require.NoError(t, restart())
			disk.full.Store(true)
			require.NoError(t, restart())
			require.ErrorIs(t, restart(), syscall.ENOSPC)
		}
	})
}

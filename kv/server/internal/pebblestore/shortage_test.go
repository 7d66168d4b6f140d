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

// sparingDisk is a full disk on which only the files that come from a spare have space. What
// is freed there is taken by others at once.
type sparingDisk struct {
	*fullDisk
	// copiesOnWrite means that only space that was never written can be used.
	copiesOnWrite bool
}

func (d sparingDisk) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if info, err := d.Stat(from); err == nil && info.Size() > 0 && d.copiesOnWrite {
		if err := d.Rename(from, to); err != nil {
			return nil, err
		}
		return d.OpenReadWrite(to, category) // unlike ReuseForWrite, it injects the errors
	}
	return d.Unwrap().ReuseForWrite(from, to, category)
}

func TestTheStoreOpensAgainAndAgainOnAFullDisk(t *testing.T) {
	for name, copiesOnWrite := range map[string]bool{"in place": false, "copy on write": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := sparingDisk{copiesOnWrite: copiesOnWrite}
				disk.fullDisk = newFullDisk(func(op errorfs.Op) bool {
					// As on XFS, even an empty file needs space.
					return op.Kind == errorfs.OpFileWrite || op.Kind == errorfs.OpFilePreallocate || op.Kind == errorfs.OpCreate
				})
				cache := int64(1 << 40) // it shrinks, and so does the file with the options
				restart := func(use func(*DB, *kv.State)) error {
					cache = max(cache/100, 1<<20)
					db, state, err := Open(Options{Dir: "kv", FS: disk, Logger: discard, Cache: cache, MemTable: 256 << 10, Reserve: 4096})
					if err != nil {
						return err
					}
					use(db, state)
					if err := db.Close(); !disk.full.Load() { // or else its flush fails
						require.NoError(t, err)
					}
					return nil
				}
				var want string
				check := func(_ *DB, state *kv.State) { require.Equal(t, want, fmt.Sprint(image(t, state))) }
				for round := range 2 { // the reserve returns with the space
					require.NoError(t, restart(func(db *DB, state *kv.State) {
						for i := range 5 { // so that this manifest is longer than the next ones
							do(t, state, then(kv.Put(fmt.Sprint(round, i), noise(1000))))
							require.NoError(t, db.Commit(nil, ""))
							require.NoError(t, db.Sync())
						}
						want = fmt.Sprint(image(t, state))
					}))
					disk.full.Store(true)
					require.NoError(t, restart(check))
					for range 5 {
						if err := restart(check); copiesOnWrite {
							require.ErrorIs(t, err, syscall.ENOSPC, "it fails, and does not wait")
						} else {
							require.NoError(t, err)
						}
					}
					disk.full.Store(false)
					require.NoError(t, restart(check))
				}
			})
		})
	}
}

func TestASpareWithContentIsNotUsed(t *testing.T) {
	disk := vfs.NewMem()
	options := Options{Dir: "kv", FS: disk, Logger: discard, Cache: 1 << 20, MemTable: 256 << 10, Reserve: 4096}
	for range 3 {
		db, _, err := Open(options)
		require.NoError(t, err)
		require.NoError(t, db.Close())
		for _, s := range spares { // as after a crash while it was recycled
			file, err := disk.Create("kv/"+s.name, vfs.WriteCategoryUnspecified)
			require.NoError(t, err)
			require.NoError(t, overwrite(file, s.blank, 10_000))
			require.NoError(t, overwrite(file, 'x', 10))
			require.NoError(t, file.Close())
		}
	}
}

func TestOnlyReplacedFilesAreRecycled(t *testing.T) {
	for files, want := range map[string]string{
		"MANIFEST-000001 marker.manifest.000001.MANIFEST-000001":                                                        "",
		"MANIFEST-000001 MANIFEST-000005 marker.manifest.000001.MANIFEST-000001":                                        "",
		"MANIFEST-000001 MANIFEST-000005 marker.manifest.000001.MANIFEST-000001 marker.manifest.000002.MANIFEST-000005": "",
		"MANIFEST-000001 MANIFEST-000005":                                                                               "",
		"MANIFEST-999999 MANIFEST-1000000 marker.manifest.000002.MANIFEST-1000000":                                      "MANIFEST-999999",
		"OPTIONS-000003":                "",
		"OPTIONS-000003 OPTIONS-000007": "OPTIONS-000003",
	} {
		db := &DB{options: Options{FS: vfs.NewMem(), Dir: "kv"}}
		require.NoError(t, db.options.FS.MkdirAll("kv", 0o700))
		for name := range strings.FieldsSeq(files) {
			file, err := db.options.FS.Create(db.pathOf(name), vfs.WriteCategoryUnspecified)
			require.NoError(t, err)
			require.NoError(t, file.Close())
		}
		require.Equal(t, want, db.obsolete(spares[0])+db.obsolete(spares[1]), files)
	}
}

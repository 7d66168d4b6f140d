package pebblestore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"
)

// powerLosses calls f, and returns what a power loss at any of its writes may leave
// of live: one file system for each list of file names that it has drawn.
func powerLosses(live *vfs.MemFS, f func(vfs.FS)) map[string]*vfs.MemFS {
	// A given combination of three unsynced files is missed once in 600,000 runs.
	const draws = 100
	var mu sync.Mutex
	half := vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: rand.New(rand.NewPCG(1, 0))}
	remains := map[string]*vfs.MemFS{}
	beforeOperation := func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsRead {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		for range draws {
			crashed := live.CrashClone(half)
			if op.Kind == errorfs.OpRemove { // CrashClone never keeps an unsynced removal
				_ = crashed.Remove(op.Path) // the file may be lost already
			}
			names, _ := crashed.List("kv") // and so may the directory
			slices.Sort(names)
			remains[fmt.Sprint(names)] = crashed
		}
		return nil
	}
	f(errorfs.Wrap(live, errorfs.InjectorFunc(beforeOperation)))
	return remains
}

func TestAPowerLossWhileTheManifestChangesLosesNothing(t *testing.T) {
	live := vfs.NewCrashableMem()
	// The first start creates a manifest, and each later one replaces it.
	durable := ""
	for _, start := range []string{"first", "second"} {
		remains := powerLosses(live, func(fs vfs.FS) {
			db, _ := open(t, fs, 0)
			require.NoError(t, db.Commit(nil, start))
			require.NoError(t, db.Close())
		})
		require.Greater(t, len(remains), 5)
		for names, crashed := range remains {
			t.Run(start, func(t *testing.T) {
				t.Log(names)
				db, _ := open(t, crashed, 0)
				require.NoError(t, db.Close())
				require.Contains(t, []string{durable, start}, db.Metadata())
			})
		}
		durable = start
	}
}

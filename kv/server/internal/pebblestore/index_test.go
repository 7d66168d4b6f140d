package pebblestore

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/packed"
)

func liveHeap() int {
	// The first collection only moves the contents of sync.Pools aside.
	runtime.GC()
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

// dropIndex returns how much memory only the index has kept alive. The store can
// only be closed afterward.
func (s *subject) dropIndex() int {
	// Neither the sweeper nor Pebble's compactions may allocate meanwhile.
	require.NoError(s, s.db.Defragment(s.Context()))
	before := liveHeap()
	s.db.write(func(*buffer) { s.db.current.Load().index = packed.Index{} })
	return before - liveHeap()
}

// The keys have 50 bytes, and the values 100.
func TestBytesPerKey(t *testing.T) {
	const keys = 20_000
	for name, c := range map[string]struct {
		format   string
		maxBytes int
	}{
		"long common prefix": {"/registry/configmaps/namespace-01/%016x", 45},
		"no common prefix":   {"%016x/registry/configmaps/namespace-01/", 90},
	} {
		t.Run(name, func(t *testing.T) {
			s := &subject{T: t, fs: vfs.NewMem()}
			s.open()
			for i := range uint64(keys) {
				s.put(fmt.Sprintf(c.format, i*0x9e3779b97f4a7c15), 100, 0) // in a scattered order
			}
			s.settle(false)
			for _, when := range []string{"after the puts", "after a restart"} {
				perKey := s.dropIndex() / keys
				t.Logf("%s: %d bytes", when, perKey)
				require.LessOrEqual(t, perKey, c.maxBytes, when)
				require.Greater(t, perKey, 16, "the measurement has missed the index")
				s.settle(true)
			}
			require.NoError(t, s.db.Close())
		})
	}
}

// requireValueBytes checks the size of the values in the index, and its counter.
func (s *subject) requireValueBytes(want int) {
	current := s.db.current.Load()
	sum := 0
	for p := range current.index.All(kvindex.Everything, kvindex.Any) {
		sum += len(unpack(p).newest.inline)
	}
	require.Equal(s, want, sum)
	require.Equal(s, want, current.valueBytes)
}

func TestTheIndexLimitsItsValues(t *testing.T) {
	s := &subject{T: t, fs: vfs.NewMem(), indexValues: 250}
	s.open()
	for _, key := range []string{"a", "b", "c", "a", "c"} {
		s.put(key, 100, 0)
	}
	s.requireValueBytes(200)
	s.settle(true)
	s.requireValueBytes(200)
	s.must(then(kv.Delete(kv.Span{Key: "a"})))
	s.requireValueBytes(100)
	s.put("c", 120, 0)
	s.requireValueBytes(220)
	require.NoError(t, s.db.Close())
}

func TestAViewReadsOmittedValuesThatWereReplaced(t *testing.T) {
	s := &subject{T: t, fs: vfs.NewMem()}
	s.open()
	for _, key := range []string{"deleted", "kept", "replaced"} {
		s.must(then(kv.Put(key, "value of "+key)))
	}
	frozen := s.Freeze()
	s.must(then(kv.Delete(kv.Span{Key: "deleted"})))
	s.must(kv.Compact{Revision: s.must(then(kv.Put("replaced", "another"))).Revision})
	s.settle(false)

	pairs := frozen.Get(kv.Get(kv.Prefix(""))).Results[0].Pairs
	require.Len(t, pairs, 3)
	for _, p := range pairs {
		require.Equal(t, "value of "+p.Key, p.Value)
	}
	frozen.Close()
	require.NoError(t, s.db.Close())
}

func TestARestartLeavesTheCacheEmpty(t *testing.T) {
	const keys, valueSize = 40_000, 100
	options := Options{Dir: "kv", FS: vfs.NewMem(), Logger: discard, Cache: 64 << 20, MemTable: 256 << 10}
	db, state, err := Open(options)
	require.NoError(t, err)
	for i := range keys {
		do(t, state, then(kv.Put(fmt.Sprint(i), strings.Repeat("v", valueSize))))
	}
	require.NoError(t, db.Commit(nil, ""))
	require.NoError(t, db.Close())

	db, state, err = Open(options)
	require.NoError(t, err)
	require.Less(t, db.Cached(), int64(keys*valueSize/4))
	// A compaction that ended after the read would drop the blocks of its tables from the cache.
	require.NoError(t, db.pebble.Compact(t.Context(), []byte{0}, []byte{0xff}, false))
	require.Len(t, state.Get(kv.Get(kv.Prefix(""))).Results[0].Pairs, keys)
	require.Greater(t, db.Cached(), int64(keys*valueSize), "requests can use the cache")
	require.NoError(t, db.Close())
}

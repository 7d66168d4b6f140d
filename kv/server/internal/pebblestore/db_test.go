package pebblestore

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/kvtest"
)

func do(t testing.TB, s *kv.State, action kv.Action) kv.Answer {
	a, err := kv.DecodeAnswer(s.Apply(0, kv.Command{Do: action}.Encode()))
	require.NoError(t, err)
	return a
}

func then(ops ...kv.Op) *kv.Txn { return &kv.Txn{Then: ops} }

// fill puts n keys with lease 1.
func fill(t testing.TB, s *kv.State, n, size int) {
	do(t, s, kv.Grant{Lease: 1, TTL: 10})
	for i := range n {
		put := kv.Put(fmt.Sprintf("%0100d", i), strings.Repeat("v", size))
		put.Lease = 1
		require.NoError(t, do(t, s, then(put)).Err())
	}
}

// TestPebbleRefinesSpec runs the refinement check of package kvtest. Each replica
// is a generation of one database, and reads its changes from Pebble.
func TestPebbleRefinesSpec(t *testing.T) {
	sample.Deep(t)
	db, _ := open(t, vfs.NewMem(), 0)
	models := slices.Clone(kvtest.Models)
	t.Cleanup(func() {
		kvtest.Models = models
		require.NoError(t, db.Close())
	})
	for i := range kvtest.Models {
		kvtest.Models[i].Config.NewState = func() *kv.State {
			state, err := kv.OpenState(db.current.Load().Blank())
			if err != nil {
				panic(err)
			}
			return state
		}
	}
	evidencetest.Refines(t, kvtest.Evidence(), kvtest.ActionCommit, kvtest.ActionApply, kvtest.ActionSnapshot, kvtest.ActionInstall,
		kvtest.ActionPersist, kvtest.ActionRecover, kvtest.ActionReadIndex, kvtest.ActionRead, kvtest.ActionWatch)
	require.NoError(t, db.Err())
}

// A command that is larger than a batch reaches the disk in parts.
func TestLargeCommandsAreAtomic(t *testing.T) {
	const keys = 3000
	fs := vfs.NewMem()
	db, state := open(t, fs, 1<<10)
	fill(t, state, keys, 1)
	require.NoError(t, db.Commit(nil, ""))
	before := image(t, state)
	for _, action := range []kv.Action{kv.Revoke{Lease: 1}, then(kv.Delete(kv.Prefix("")))} {
		require.NoError(t, do(t, state, action).Err())
		require.Len(t, slices.Collect(state.TouchedKeys()), keys)
		require.Zero(t, state.Get(kv.Get(kv.Prefix(""))).Results[0].Count)
		require.NoError(t, db.Close())
		db, state = open(t, fs, 1<<10)
		require.True(t, bytes.Equal(before, image(t, state)))
		require.Len(t, state.LeaseKeys(1), keys)
	}
	require.NoError(t, db.Close())
}

func TestDefragmentReturnsSpace(t *testing.T) {
	db, state := open(t, vfs.NewMem(), 0)
	for i := range 200 {
		do(t, state, then(kv.Put(fmt.Sprint(i), strings.Repeat(rand.Text(), 1+i%20))))
	}
	require.NoError(t, db.Commit(nil, ""))
	require.NoError(t, db.Sync())
	full := db.Size()
	do(t, state, kv.Compact{Revision: do(t, state, then(kv.Delete(kv.Prefix("")))).Revision})
	do(t, state, kv.Compact{Revision: do(t, state, then(kv.Put("a", "b"))).Revision})
	require.NoError(t, db.Commit(nil, ""))
	require.NoError(t, db.Defragment(t.Context()))
	require.Less(t, db.Size(), full/3)
	require.NoError(t, db.Close())
}

func TestFailuresAreNeverResults(t *testing.T) {
	all := kv.Get(kv.Prefix(""))
	for name, c := range map[string]struct {
		failing errorfs.OpKind
		failed  func(*DB, *kv.State) bool
	}{
		"get":     {errorfs.OpFileReadAt, func(_ *DB, s *kv.State) bool { return s.Get(all).Err() != nil }},
		"changes": {errorfs.OpFileReadAt, func(_ *DB, s *kv.State) bool { return s.Changes(kv.Changes{Span: all.Span, From: 2}).Err() != nil }},
		"command": {errorfs.OpFileReadAt, func(_ *DB, s *kv.State) bool { return do(t, s, then(kv.Put("a", "b"), all)).Err() != nil }},
		"pairs": {errorfs.OpFileReadAt, func(_ *DB, s *kv.State) bool {
			for _, err := range s.Pairs(all) {
				return err != nil
			}
			return false
		}},
		"snapshot": {errorfs.OpFileReadAt, func(_ *DB, s *kv.State) bool {
			snapshot := s.Snapshot()
			defer func() { _ = snapshot.(io.Closer).Close() }()
			_, err := snapshot.WriteTo(io.Discard)
			return err != nil
		}},
	} {
		t.Run(name, func(t *testing.T) {
			fs := vfs.NewMem()
			db, state := open(t, fs, 0)
			fill(t, state, 100, 200)
			require.NoError(t, db.Commit(nil, ""))
			before := image(t, state)
			require.NoError(t, db.Close())

			fault := &errorfs.Toggle{Injector: errorfs.InjectorFunc(func(op errorfs.Op) error {
				if op.Kind == c.failing && strings.HasSuffix(op.Path, ".sst") {
					return errorfs.ErrInjected
				}
				return nil
			})}
			db, state = open(t, errorfs.Wrap(fs, fault), 0)
			fault.On()
			require.True(t, c.failed(db, state))
			fault.Off()
			<-db.Failed()
			require.Equal(t, kv.Malformed, do(t, state, kv.Pass{}).Outcome)
			require.ErrorIs(t, db.Commit(nil, ""), errorfs.ErrInjected)
			require.ErrorIs(t, db.Close(), errorfs.ErrInjected)

			db, state = open(t, fs, 0)
			require.Equal(t, before, image(t, state))
			require.NoError(t, db.Close())
		})
	}
}

func BenchmarkStore(b *testing.B) {
	b.Run("values of 256 bytes", func(b *testing.B) { benchmarkStore(b, 256, 0) })
	b.Run("values of 100 bytes in the index", func(b *testing.B) { benchmarkStore(b, 100, 16<<20) })
	b.Run("values of 100 bytes in Pebble", func(b *testing.B) { benchmarkStore(b, 100, 0) })
}

// benchmarkStore uses 100,000 keys, which are written in a scattered order.
func benchmarkStore(b *testing.B, valueSize, indexValues int) {
	const keys = 100_000
	db, state, err := Open(Options{Dir: b.TempDir(), Logger: discard, Cache: 128 << 20, MemTable: 8 << 20, Recent: 4 << 20, IndexValues: indexValues})
	require.NoError(b, err)
	do(b, state, kv.Resize{Limits: kv.Limits{Total: 1 << 40, History: 1 << 40}})
	key := func(i int) string { return fmt.Sprintf("registry/pods/%09d", i*7919%keys) }
	values := noise(1 << 20)
	put := func(i, size int) {
		if state.Apply(0, kv.Command{Do: then(kv.Put(key(i), values[i*263%(1<<19):][:size]))}.Encode()); i%16 == 0 {
			require.NoError(b, db.Commit(nil, ""))
		}
	}
	for i := range keys {
		put(i, valueSize)
	}
	run := func(name string, f func(i int)) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				f(i)
			}
		})
	}
	run("get", func(i int) { state.Get(kv.Get(kv.Span{Key: key(i * 31)})) })
	run("page of 100", func(i int) { state.Get(kv.Op{Kind: kv.KindGet, Span: kv.Span{Key: key(i), End: kv.Last}, Limit: 100}) })
	run("put", func(i int) { put(i, valueSize) })
	run("put of 100 KiB", func(i int) { put(i, 100<<10) })
	require.NoError(b, db.Close())
}

package pebblestore

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/kv"
)

var allRules = kv.Rules{PacedExpiry: true, CleanRejections: true, EtcdSizes: true}

// subject is a state in memory, or on Pebble if it has a db.
type subject struct {
	*testing.T
	*kv.State
	db *DB
	fs vfs.FS
	// indexValues is Options.IndexValues.
	indexValues int
}

// onBoth runs f on each storage, and on Pebble with and without values in the index.
func onBoth(t *testing.T, f func(s *subject)) {
	t.Run("memory", func(t *testing.T) {
		s := &subject{T: t, State: kv.NewState()}
		s.SetRules(allRules)
		f(s)
	})
	for _, indexValues := range []int{0, 1 << 30} {
		t.Run(fmt.Sprint("pebble, room for ", indexValues, " bytes of values"), func(t *testing.T) {
			s := &subject{T: t, fs: vfs.NewMem(), indexValues: indexValues}
			s.open()
			defer func() { require.NoError(t, s.db.Close()) }()
			f(s)
		})
	}
}

// open uses a memtable that never fills, so that Pebble keeps all obsolete entries.
func (s *subject) open() {
	var err error
	s.db, s.State, err = Open(Options{Dir: "kv", FS: s.fs, Logger: discard, Cache: 1 << 20, MemTable: 64 << 20, IndexValues: s.indexValues})
	require.NoError(s, err)
	s.SetRules(allRules)
}

// settle commits and sweeps, and may restart the database.
func (s *subject) settle(restart bool) {
	if s.db == nil {
		return
	}
	require.NoError(s, s.db.Commit(nil, ""))
	if restart {
		require.NoError(s, s.db.Close())
		s.open()
	}
	require.NoError(s, s.db.Sweep(s.Context()))
}

func (s *subject) must(action kv.Action) kv.Answer {
	a := do(s, s.State, action)
	require.NoError(s, a.Err())
	return a
}

func (s *subject) pass() {
	tick, _ := s.Time()
	s.Apply(0, kv.Command{Seen: tick, Do: kv.Pass{}}.Encode())
}

func (s *subject) put(key string, size int, lease uint64) {
	s.must(then(kv.Op{Kind: kv.KindPut, Span: kv.Span{Key: key}, Value: strings.Repeat("v", size), Lease: lease}))
}

// measure returns the steps of f, without those of the sweeper.
func (s *subject) measure(f func()) int {
	if s.db != nil {
		s.db.sweeper.mu.Lock()
		defer s.db.sweeper.mu.Unlock()
	}
	return int(kvindex.Measure(f))
}

const liveKeys = 8

func liveKey(prefix string, i int) string { return fmt.Sprint(prefix, i%liveKeys) }

// age uses the keys with a prefix in every way, in a random order, and deletes them.
// Lease 1 has had many of them. Other leases and keys stay.
func (s *subject) age(random *rand.Rand, prefix string, changes int) {
	for range changes {
		once, size := fmt.Sprint(liveKey(prefix, random.Int()), "/", random.Uint32()), random.IntN(2*maxInline)
		switch lease := 10 + random.Uint64N(1<<60); random.IntN(8) {
		case 0, 1:
			s.put(liveKey(prefix, random.Int()), size, random.Uint64N(2))
		case 2:
			s.must(then(kv.Delete(kv.Prefix(once[:len(prefix)+1+random.IntN(3)]))))
		case 3:
			s.must(kv.Grant{Lease: lease, TTL: 1})
			s.put(once, size, lease)
			s.pass()
		case 4:
			s.must(kv.Grant{Lease: lease, TTL: kv.MaxTTL})
			s.put("other/"+once, size, lease)
		default:
			s.put(once, size, 1)
		}
	}
	s.must(then(kv.Delete(kv.Prefix(prefix))))
	s.pass()
	s.pass()
}

// request is a kind of request, with the number of keys or events that it covers.
type request struct {
	name   string
	covers int
	run    func()
}

// requests expects that the live keys were put twice, first up to revision old.
func (s *subject) requests(old uint64) []request {
	one, all := kv.Span{Key: liveKey("a/", 3)}, kv.Prefix("a/")
	get := func(span kv.Span, revision, limit uint64, without kv.Without) func() {
		return func() {
			frozen := s.Freeze()
			defer frozen.Close()
			require.NotZero(s, frozen.Get(kv.Op{Kind: kv.KindGet, Span: span, Revision: revision, Limit: limit, Without: without}).Results[0].Count)
		}
	}
	watch := func(span kv.Span, events int) func() {
		return func() {
			a := s.Changes(kv.Changes{Span: span, From: old + 1, Previous: true})
			require.Len(s, a.Results[0].Pairs, events)
			require.Equal(s, s.Revision(), a.Revision)
		}
	}
	write := func(action kv.Action) func() { return func() { s.must(action) } }
	return []request{
		{"get", 1, get(one, 0, 0, kv.WithoutNothing)},
		{"old get", 1, get(one, old, 0, kv.WithoutNothing)},
		{"range", liveKeys, get(all, 0, 0, kv.WithoutNothing)},
		{"old range", liveKeys, get(all, old, 0, kv.WithoutNothing)},
		{"count", 0, get(kv.Prefix(""), 0, 0, kv.WithoutPairs)},
		{"old count", liveKeys, get(all, old, 0, kv.WithoutPairs)},
		{"page", 2, get(kv.Prefix(""), 0, 2, kv.WithoutNothing)},
		{"old page", 2, get(kv.Span{Key: one.Key, End: all.End}, old, 2, kv.WithoutNothing)},
		{"watch of a key", 1, watch(one, 1)},
		{"watch of a range", 2 * liveKeys, watch(all, liveKeys)}, // with the previous pairs
		{"quiet watch", 0, watch(kv.Prefix("a/3/"), 0)},
		{"keys of a lease", liveKeys, func() { require.Len(s, s.LeaseKeys(1), liveKeys) }},
		{"start of a snapshot or hash", 0, func() { require.NoError(s, s.Snapshot().(io.Closer).Close()) }},
		{"condition", liveKeys, write(&kv.Txn{If: []kv.Condition{{Span: all, Target: kv.Value, Relation: kv.NotEqual, Text: "x"}}})},
		{"put", 1, func() { s.put(one.Key, 200, 1) }},
		{"rejected put", 1, func() {
			s.must(kv.Resize{Limits: kv.Limits{Total: 1, History: kv.DefaultLimits.History}})
			require.Equal(s, kv.Full, do(s, s.State, then(kv.Put("b", ""))).Outcome)
			s.must(kv.Resize{Limits: kv.DefaultLimits})
		}},
		{"grant", 0, write(kv.Grant{Lease: 2, TTL: 5})},
		{"tick", 0, s.pass},
		{"renewal", 0, write(kv.Renew{Lease: 2})},
		{"delete of nothing", 0, write(then(kv.Delete(kv.Prefix("busy/"))))},
		{"delete", liveKeys / 2, write(then(kv.Delete(kv.Span{Key: all.Key, End: liveKey("a/", liveKeys/2)})))},
		{"revocation", liveKeys / 2, write(kv.Revoke{Lease: 1})},
	}
}

// TestCostFollowsLiveKeys counts the steps of every kind of request. One bound holds
// for a fresh store, and for one with a random history of thousands of changes.
func TestCostFollowsLiveKeys(t *testing.T) {
	const fixed, perKey = 100, 25
	for i := range uint64(*runs) + 1 {
		changes := min(int(i), 1) * 4000
		t.Run(fmt.Sprint(changes, " changes, seed ", *seed+i), func(t *testing.T) {
			onBoth(t, func(s *subject) {
				check := func(r request) {
					steps := s.measure(r.run)
					s.Logf("%s: %d steps", r.name, steps)
					require.LessOrEqual(s, steps, fixed+perKey*r.covers, r.name)
				}
				putAll := func() {
					for i := range liveKeys {
						s.put(liveKey("a/", i), i*maxInline/2, 1)
					}
				}
				random := rand.New(rand.NewPCG(*seed+i, 0))
				s.must(kv.Grant{Lease: 1, TTL: kv.MaxTTL})
				s.age(random, "a/", changes)
				s.must(kv.Compact{Revision: 1 + random.Uint64N(s.Revision())/2})
				s.settle(false)
				putAll()
				old := s.Revision()
				s.age(random, "busy/", changes/2)
				putAll()
				s.settle(i%2 == 0)
				for _, r := range s.requests(old) {
					check(r)
				}

				if compact := func() { s.must(kv.Compact{Revision: s.Revision()}) }; s.db != nil {
					check(request{"compaction", 0, compact})
				} else {
					compact() // it includes the first batch of the sweep
				}
				s.settle(false)
				_, leases := s.Time() // each has one of the remaining keys
				require.LessOrEqual(s, s.measure(func() { s.Leases() }), fixed+leases, "list of leases")
				require.LessOrEqual(s, s.measure(func() { image(t, s.State) }), fixed+5*leases, "snapshot or hash")
			})
		})
	}
}

// Whichever way a watch takes, it gets the events of its span in the order of the
// transactions' operations.
func TestNarrowWatchesEqualFilteredOnes(t *testing.T) {
	onBoth(t, func(s *subject) {
		random := rand.New(rand.NewPCG(*seed, 0))
		key := func(i int) string { return fmt.Sprintf("%05o", i) }
		for i := range 60 {
			var ops []kv.Op
			for _, k := range random.Perm(256)[:1<<random.IntN(8)] {
				ops = append(ops, kv.Put(key(k), strings.Repeat("v", k)))
			}
			if s.must(then(ops...)); i%7 == 0 {
				s.must(then(kv.Delete(kv.Span{Key: key(random.IntN(256)), End: kv.Last})))
			}
		}
		s.must(kv.Compact{Revision: 10})
		s.settle(true)
		all, frozen := s.Changes(kv.Changes{Span: kv.Prefix(""), From: 10}), s.Freeze()
		defer frozen.Close()
		// The view outlives its history.
		s.must(kv.Compact{Revision: s.must(then(kv.Delete(kv.Prefix("")))).Revision})
		s.settle(false)
		for range 100 {
			first := random.IntN(256)
			c := kv.Changes{Span: kv.Span{Key: key(first), End: key(first + 1<<random.IntN(5))}, From: 10 + random.Uint64N(60)}
			want := slices.DeleteFunc(slices.Clone(all.Results[0].Pairs), func(p kv.Pair) bool { return !c.Contains(p.Key) || p.ModRevision < c.From })
			require.True(s, slices.Equal(want, frozen.Changes(c).Results[0].Pairs), "%+v", c)
		}
	})
}

func TestAWatchSkipsMostOfALargeDelete(t *testing.T) {
	onBoth(t, func(s *subject) {
		for i := range 2000 {
			s.put(fmt.Sprint(i/2, "/", i), 0, 0)
		}
		c := kv.Changes{Span: kv.Prefix("900/"), From: s.must(then(kv.Delete(kv.Prefix("")))).Revision}
		require.Less(s, s.measure(func() { require.Len(s, s.Changes(c).Results[0].Pairs, 2) }), 200)
	})
}

func TestExpiryIsPacedAndAtomic(t *testing.T) {
	onBoth(t, func(s *subject) {
		for id := range uint64(1501) {
			s.must(kv.Grant{Lease: id + 1, TTL: 1})
			s.put(fmt.Sprint(id), 0, 1)
		}
		s.pass()
		revision := s.Revision()
		for _, want := range [][2]int{{2, 1500}, {2, 500}, {3, 0}} {
			s.pass()
			s.settle(true)
			tick, leases := s.Time()
			require.Equal(s, want, [2]int{int(tick), leases})
			require.Equal(s, revision+1, s.Revision())
			require.Zero(s, s.Get(kv.Get(kv.Prefix(""))).Results[0].Count)
		}
	})
}

func TestAFullStoreCompactsOnlyToSucceed(t *testing.T) {
	onBoth(t, func(s *subject) {
		const overhead = 32 + len("a")
		s.must(kv.Resize{Limits: kv.Limits{Total: 1000, History: 1000}})
		for _, key := range []string{"a", "a", "b"} {
			s.put(key, 300, 0)
		}
		s.must(kv.Resize{Limits: kv.Limits{Total: 1000, History: 2000}})
		s.must(then(kv.Delete(kv.Span{Key: "b"})))
		room, before := 1000-300-3*overhead, image(t, s.State)
		require.Equal(s, kv.Full, do(s, s.State, then(kv.Put("c", strings.Repeat("v", room+1)))).Outcome)
		require.Equal(s, before, image(t, s.State))
		s.put("c", room, 0)
		require.EqualValues(s, 1000, s.Usage().Total)
	})
}

func TestALargeCompactionInMemoryIsPaced(t *testing.T) {
	const keys = 20_000
	s := &subject{T: t, State: kv.NewState()}
	s.SetRules(allRules)
	puts := make([]kv.Op, keys)
	for i := range puts {
		puts[i] = kv.Put(fmt.Sprint(i), "")
	}
	s.must(then(puts...))
	s.must(then(kv.Delete(kv.Prefix(""))))
	s.put("9999", 0, 0)
	require.Less(t, s.measure(func() { s.must(kv.Compact{Revision: s.Revision()}) }), 2*keys, "sweeping a key takes 6 steps or more")

	// A restored copy has nothing to sweep, and must not differ.
	restored := &subject{T: t, State: kv.NewState()}
	restored.SetRules(allRules)
	require.NoError(t, restored.Restore(bytes.NewReader(image(t, s.State))))
	for i := range 300 {
		txn := then(puts[i*61], kv.Delete(puts[i/2*61+1830].Span), kv.Get(kv.Prefix("99")))
		require.Equal(t, do(t, restored.State, txn), do(t, s.State, txn))
		if compact := (kv.Compact{Revision: s.Revision() - 1}); i%100 == 50 {
			require.Equal(t, restored.must(compact), s.must(compact))
		}
		require.Equal(t, restored.Usage(), s.Usage())
	}
	require.Equal(t, image(t, restored.State), image(t, s.State))
	require.Less(t, s.measure(s.pass), 10, "the sweep has ended")
}

func TestTheIndexForgetsCompactedKeys(t *testing.T) {
	s := &subject{T: t, fs: vfs.NewMem()}
	s.open()
	fill(t, s.State, 5*pruneBatch, 0)
	s.must(kv.Revoke{Lease: 1})
	s.must(kv.Compact{Revision: s.must(then(kv.Put("a", ""))).Revision})
	s.settle(false)
	for range 5 {
		s.pass()
	}
	require.Len(t, slices.Collect(s.db.current.Load().index.All(kvindex.Everything, kvindex.Any)), 1)
	require.NoError(t, s.db.Close())
}

package pebblestore

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/rsm"
)

var (
	runs = flag.Int("runs", 2, "number of runs of the differential test")
	seed = flag.Uint64("seed", 1, "seed of its first run")
)

var discard = slog.New(slog.DiscardHandler)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// open returns a store whose index has room for some small values, but not for all.
func open(t testing.TB, fs vfs.FS, recent int) (*DB, *kv.State) {
	db, state, err := Open(Options{Dir: "kv", FS: fs, Logger: discard, Cache: 1 << 20, MemTable: 256 << 10, Recent: recent, IndexValues: maxInline + 1})
	require.NoError(t, err)
	return db, state
}

func image(t *testing.T, s *kv.State) []byte { return written(t, s.Snapshot()) }

func written(t *testing.T, snapshot io.WriterTo) []byte {
	var b bytes.Buffer
	_, err := snapshot.WriteTo(&b)
	require.NoError(t, err)
	require.NoError(t, snapshot.(io.Closer).Close())
	return b.Bytes()
}

// draw generates commands and queries for a state.
type draw struct {
	*rand.Rand
	state *kv.State
}

func pick[T any](d draw, all ...T) T { return all[d.IntN(len(all))] }

func (d draw) key() string {
	return pick(d, "\x00", "a", "a", "b", "\xff") + pick(d, "", "", "\x00", "a", "b", "\xff")
}

func (d draw) span() kv.Span {
	if d.IntN(8) == 0 {
		return kv.Prefix("")
	}
	return kv.Span{Key: d.key(), End: pick(d, "", "", kv.Last, d.key())}
}

// revision is near the readable ones.
func (d draw) revision() uint64 {
	first := max(d.state.Compacted(), 1) - 1
	return first + d.Uint64N(d.state.Revision()-first+2)
}

func (d draw) get() kv.Op {
	return kv.Op{Kind: kv.KindGet, Span: d.span(), Revision: pick(d, 0, d.revision()), Limit: d.Uint64N(3), Without: kv.Without(d.IntN(3))}
}

func (d draw) op() kv.Op {
	o := kv.Put(d.key(), strings.Repeat(strconv.Itoa(d.IntN(10)), pick(d, 0, 1, maxInline, maxInline+1, 500)))
	switch d.IntN(10) {
	case 0:
		return d.get()
	case 1:
		o = kv.Delete(d.span())
	case 2:
		o.Value, o.Keep = "", kv.Keep(1+d.IntN(3))
	case 3, 4, 5:
		o.Lease = 1 + d.Uint64N(2)
	}
	o.Previous = d.IntN(2) == 0
	return o
}

func (d draw) command() string {
	tick, _ := d.state.Time()
	c, lease := kv.Command{Seen: pick(d, 0, 0, 0, tick)}, 1+d.Uint64N(2)
	switch d.IntN(25) {
	case 0, 1, 2:
		c.Do = kv.Grant{Lease: lease, TTL: 1 + d.Uint64N(5)}
	case 3:
		c.Do = pick[kv.Action](d, kv.Renew{Lease: lease}, kv.Revoke{Lease: lease})
	case 4:
		c.Do = kv.Compact{Revision: d.revision()}
	case 5:
		c.Do = kv.Resize{Limits: kv.Limits{Total: pick[uint64](d, 4000, 9000, 1<<30), History: pick[uint64](d, 0, 3000, 9000, 1<<30)}}
	default:
		t := &kv.Txn{Else: []kv.Op{d.op()}}
		for range pick(d, 1, 1, 2, 3, 5) {
			t.Then = append(t.Then, d.op())
		}
		if d.IntN(3) == 0 {
			t.If = []kv.Condition{pick(d, kv.Condition{Span: d.span(), Target: kv.Value, Relation: kv.Less, Text: "5"},
				kv.Condition{Span: d.span(), Target: kv.ModRevision, Relation: kv.Greater, Number: d.revision()})}
		}
		c.Do = t
	}
	return c.Encode()
}

// logEntry is a command, a renumbering or a restore.
type logEntry func(*kv.State) string

// TestPebbleEqualsMemory applies one log to both storages, and compares every
// result, the accounting, reads and snapshots. Pebble is restarted and crashes
// inside transactions, and then replays the log from its own record.
func TestPebbleEqualsMemory(t *testing.T) {
	reached := map[string]int{}
	for i := range uint64(*runs) {
		t.Run(fmt.Sprint("seed ", *seed+i), func(t *testing.T) { differ(t, *seed+i, reached) })
	}
	for _, goal := range []string{kv.ErrFull.Error(), "automatic compaction", "lost commit", "undone change", "restore"} {
		require.Positive(t, reached[goal], goal)
	}
}

func differ(t *testing.T, seed uint64, reached map[string]int) {
	fs, memory := vfs.NewCrashableMem(), kv.NewState()
	d := draw{rand.New(rand.NewPCG(seed, 0)), memory}
	recent := pick(d, 0, 2000, 1<<20)
	db, disk := open(t, fs, recent)
	defer func() { require.NoError(t, db.Close()) }()
	rules := []kv.Rules{allRules, {}}[seed%2]
	memory.SetRules(rules)
	disk.SetRules(rules)
	var log []logEntry
	var results []string
	images, committed, synced := [][]byte{image(t, memory)}, 0, 0
	commit := func() {
		committed = len(log)
		require.NoError(t, db.Commit([]rsm.Record{{Key: 7, Value: strconv.Itoa(committed)}}, strconv.Itoa(committed)))
	}
	apply := func(e logEntry) string {
		log, results = append(log, e), append(results, e(memory))
		images = append(images, image(t, memory))
		require.Equal(t, results[len(log)-1], e(disk), "entry %d", len(log))
		return results[len(log)-1]
	}
	var old io.WriterTo
	var then []byte
	for range 400 {
		command, compacted := d.command(), memory.Compacted()
		a, err := kv.DecodeAnswer(apply(func(s *kv.State) string { return s.Apply(0, command) }))
		require.NoError(t, err)
		if a.Err() != nil {
			reached[a.Err().Error()]++
			require.True(t, !rules.CleanRejections || memory.Compacted() == compacted, "a rejected command has compacted")
		} else if len(a.Results) > 0 && a.Compacted > compacted {
			reached["automatic compaction"]++
		}
		compare(t, d, memory, disk)
		if d.IntN(3) == 0 {
			commit()
		}
		switch d.IntN(60) {
		case 0:
			origin := fmt.Sprint(len(log))
			apply(func(s *kv.State) string { s.Renumber(origin, time.Unix(1e9, 0)); return "" })
		case 1, 2: // each storage restores a snapshot that Pebble or memory has written
			commit()
			snapshot := image(t, pick(d, memory, disk))
			require.Error(t, disk.Restore(bytes.NewReader(snapshot[:d.IntN(len(snapshot))])))
			apply(func(s *kv.State) string { require.NoError(t, s.Restore(bytes.NewReader(snapshot))); return "" })
			reached["restore"]++
		case 3, 4, 5, 6:
			require.NoError(t, db.Sync())
			synced = committed
		case 7, 8:
			if old != nil {
				require.Equal(t, then, written(t, old))
			}
			old, then = disk.Snapshot(), images[len(log)]
		case 9, 10, 11:
			if old != nil {
				require.Equal(t, then, written(t, old))
				old = nil
			}
			crashed := fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: pick(d, 0, 50), RNG: rand.New(rand.NewPCG(d.Uint64(), 0))})
			require.NoError(t, db.Close())
			if d.IntN(2) == 0 {
				fs = crashed
			} else if synced = committed; committed < len(log) && !bytes.Equal(images[committed], images[len(log)]) {
				reached["undone change"]++
			}
			db, disk = open(t, fs, recent)
			disk.SetRules(rules)
			record, err := db.Record(7)
			require.NoError(t, err)
			require.Equal(t, record, db.Metadata())
			applied, _ := strconv.Atoi(record)
			require.True(t, synced <= applied && applied <= committed, "resumed at %d, synced %d, committed %d", applied, synced, committed)
			if applied < committed {
				reached["lost commit"]++
			}
			require.Equal(t, images[applied], image(t, disk))
			for i := applied; i < len(log); i++ {
				require.Equal(t, results[i], log[i](disk), "replay of entry %d", i+1)
			}
			committed = applied
		}
		require.Equal(t, images[len(log)], image(t, disk))
	}
	if old != nil {
		require.Equal(t, then, written(t, old))
	}
	apply(func(s *kv.State) string {
		return s.Apply(0, kv.Command{Do: kv.Compact{Revision: s.Revision()}}.Encode())
	})
	commit()
	require.NoError(t, db.Defragment(t.Context()))
	require.Equal(t, images[len(log)], image(t, disk))

	// Nothing is left that a restored store lacks.
	fresh, state := open(t, vfs.NewMem(), 0)
	defer func() { require.NoError(t, fresh.Close()) }()
	require.NoError(t, state.Restore(bytes.NewReader(images[len(log)])))
	require.NoError(t, fresh.Commit([]rsm.Record{{Key: 7}}, "metadata"))
	require.NoError(t, fresh.Sync())
	require.Equal(t, census(fresh), census(db))
}

// census counts the entries of each table, in all generations.
func census(db *DB) map[string]int {
	count := map[string]int{}
	e := (&tables{0, db}).entries([]byte{0}, []byte{0xff})
	defer e.Close()
	for e.next() {
		count[string(e.it.Key()[4:5])]++
	}
	return count
}

func compare(t *testing.T, d draw, memory, disk *kv.State) {
	require.Equal(t, memory.Usage(), disk.Usage())
	for lease := range uint64(3) {
		require.Equal(t, memory.LeaseKeys(lease), disk.LeaseKeys(lease))
	}
	frozen := disk.Freeze()
	defer frozen.Close()
	get := d.get()
	for range 3 { // like the pages of a list
		want := memory.Get(get)
		require.Equal(t, want, disk.Get(get), "%+v", get)
		require.Equal(t, want, frozen.Get(get), "%+v", get)
		var pairs []kv.Pair
		for p, err := range frozen.Pairs(get) {
			if require.Equal(t, want.Err(), err); err == nil {
				pairs = append(pairs, p)
			}
		}
		if want.Err() == nil {
			require.Equal(t, want.Results[0].Pairs, pairs)
		}
		get.Key = d.key()
	}
	changes := kv.Changes{Span: d.span(), From: d.revision(), Previous: true}
	require.Equal(t, memory.Changes(changes), frozen.Changes(changes))
	require.Equal(t, memory.ChangedSince(changes.Span, changes.From), disk.ChangedSince(changes.Span, changes.From))
}

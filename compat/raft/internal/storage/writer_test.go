package storage_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/compat/raft/internal/entry"
	"github.com/tenet-go/tenet/compat/raft/internal/storage"
	"github.com/tenet-go/tenet/machine"
	core "github.com/tenet-go/tenet/raft"
)

var errCrashed = errors.New("crashed")

// crashingStore fails each write from a given one on.
type crashingStore struct {
	*raft.InmemStore
	// writesLeft is negative if the store never fails.
	writesLeft int
}

func (s *crashingStore) write(call func() error) error {
	if s.writesLeft == 0 {
		return errCrashed
	}
	s.writesLeft--
	return call()
}

func (s *crashingStore) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// StoreLogs refuses a gap or an overlap, as raft-wal does.
func (s *crashingStore) StoreLogs(logs []*raft.Log) error {
	if last, _ := s.LastIndex(); last != 0 && logs[0].Index != last+1 {
		return errors.New("the logs do not continue the store")
	}
	return s.write(func() error { return s.InmemStore.StoreLogs(logs) })
}

func (s *crashingStore) DeleteRange(first, last uint64) error {
	return s.write(func() error { return s.InmemStore.DeleteRange(first, last) })
}

func (s *crashingStore) Set(key, value []byte) error {
	return s.write(func() error { return s.InmemStore.Set(key, value) })
}

func (s *crashingStore) SetUint64(key []byte, value uint64) error {
	return s.write(func() error { return s.InmemStore.SetUint64(key, value) })
}

func newStores() (storage.Stores, *crashingStore) {
	store := &crashingStore{raft.NewInmemStore(), -1}
	_, transport := raft.NewInmemTransport("a")
	return storage.Stores{Logs: store, Stable: store, Snapshots: raft.NewInmemSnapshotStore(), Transport: transport}, store
}

var oneVoter = raft.Configuration{Servers: []raft.Server{{ID: "a", Address: "a"}}}

func saveSnapshot(t require.TestingT, s storage.Stores, index, term uint64) {
	_, err := s.ReceiveSnapshot(raft.SnapshotMeta{Index: index, Term: term, Configuration: oneVoter, ConfigurationIndex: 1}, strings.NewReader(""))
	require.NoError(t, err)
}

func load(t require.TestingT, s storage.Stores) storage.Loaded {
	loaded, err := s.Read()
	require.NoError(t, err)
	require.NoError(t, s.DropObsolete(loaded))
	return loaded
}

// state is what the core recovers from.
type state struct {
	Term  core.Term
	Voted bool
	Base  entry.Position
	// Terms are those of the entries after Base.
	Terms []core.Term
}

func stateOf(s *core.Storage) state {
	index, term := s.Base()
	result := state{Term: s.Term(), Voted: s.VotedFor() != core.None, Base: entry.Position{Index: index, Term: uint64(term)}}
	for _, e := range s.Entries() {
		result.Terms = append(result.Terms, e.Term)
	}
	return result
}

func (s state) last() uint64 { return s.Base.Index + uint64(len(s.Terms)) }

func (s state) termAt(index uint64) core.Term {
	if index == s.Base.Index {
		return core.Term(s.Base.Term)
	}
	return s.Terms[index-s.Base.Index-1]
}

// drawRecord returns a record that the core could write next, and the state that
// a crash between its calls may leave. It stores a snapshot first, as the host does.
func drawRecord(t *rapid.T, s storage.Stores, before state) (record machine.Record, between state) {
	between = before
	switch rapid.SampledFrom([]string{"term", "append", "install"}).Draw(t, "kind") {
	case "term":
		r := core.HardState{Term: before.Term + 1, VotedFor: rapid.SampledFrom([]machine.NodeID{core.None, 7}).Draw(t, "vote")}
		between.Term = r.Term
		between.Voted = false
		return r, between
	case "append":
		prev := rapid.Uint64Range(before.Base.Index, before.last()).Draw(t, "prev")
		between.Terms = append([]core.Term(nil), before.Terms[:prev-before.Base.Index]...)
		entries := slices.Repeat([]core.Entry{{Term: before.Term, Kind: core.NoOp}}, rapid.IntRange(1, 3).Draw(t, "entries"))
		return core.Append{PrevIndex: prev, Entries: entries}, between
	default:
		index := rapid.Uint64Range(before.Base.Index+1, before.last()+2).Draw(t, "index")
		term := rapid.Uint64Range(max(before.Base.Term, 1), uint64(before.Term)).Draw(t, "term")
		require.NoError(t, s.NoteArriving(index))
		saveSnapshot(t, s, index, term)
		return core.Install{Snapshot: core.SnapshotMeta{Index: index, Term: core.Term(term)}}, between
	}
}

// The core's own Storage, which adds each record whole, is the reference.
func TestLoadReturnsWhatWasWrittenAlsoAfterACrash(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, store := newStores()
		loaded := load(t, s)
		for range rapid.IntRange(1, 20).Draw(t, "records") {
			before := stateOf(loaded.Storage)
			record, between := drawRecord(t, s, before)
			require.NoError(t, loaded.Storage.Add(record))
			after := stateOf(loaded.Storage)

			store.writesLeft = rapid.IntRange(-3, 2).Draw(t, "writes")
			err := loaded.Writer.Write([]machine.Record{record})
			store.writesLeft = -1
			if err == nil {
				require.Equal(t, entry.Position{Index: after.last(), Term: uint64(after.termAt(after.last()))}, loaded.Writer.Last())
				require.Equal(t, after, stateOf(load(t, s).Storage))
				continue
			}
			require.ErrorIs(t, err, errCrashed)
			loaded = load(t, s)
			allowed := []state{before, between}
			if _, isInstall := record.(core.Install); isInstall {
				allowed = []state{after}
			}
			require.Contains(t, allowed, stateOf(loaded.Storage))
		}
	})
}

func appendAfter(prev uint64, terms ...core.Term) core.Append {
	r := core.Append{PrevIndex: prev}
	for _, term := range terms {
		r.Entries = append(r.Entries, core.Entry{Term: term, Kind: core.NoOp})
	}
	return r
}

func TestConsecutiveAppendsShareOneCall(t *testing.T) {
	s, store := newStores()
	store.writesLeft = 1
	require.NoError(t, load(t, s).Writer.Write([]machine.Record{appendAfter(0, 1), appendAfter(1, 1, 1)}))
	require.Equal(t, []core.Term{1, 1, 1}, stateOf(load(t, s).Storage).Terms)
}

func TestACrashInBootstrapLeavesAllOrNothing(t *testing.T) {
	for writes, want := range []state{{Term: 1}, {Term: 1, Terms: []core.Term{1}}} {
		s, store := newStores()
		store.writesLeft = writes
		require.ErrorIs(t, s.Bootstrap(oneVoter), errCrashed)
		store.writesLeft = -1
		require.Equal(t, want, stateOf(load(t, s).Storage))
		if writes == 0 {
			require.NoError(t, s.Bootstrap(oneVoter))
		}
		require.ErrorIs(t, s.Bootstrap(oneVoter), raft.ErrCantBootstrap)
	}
}

func TestACheckpointCountsOnlyWhileTheLogHasItsEntry(t *testing.T) {
	s, store := newStores()
	require.NoError(t, s.Bootstrap(oneVoter))
	checkpoint := core.Compact{Snapshot: core.SnapshotMeta{Index: 3, Term: 1}}
	require.NoError(t, load(t, s).Writer.Write([]machine.Record{appendAfter(1, 1, 1, 1), checkpoint}))
	loaded := load(t, s)
	require.Equal(t, state{Term: 1, Base: entry.Position{Index: 3, Term: 1}, Terms: []core.Term{1}}, stateOf(loaded.Storage))
	require.EqualValues(t, 1, loaded.Storage.Snapshot().MembersIndex)
	require.Zero(t, loaded.Snapshot, "a checkpoint is no snapshot of the FSM")

	require.NoError(t, store.DeleteRange(3, 4))
	require.NoError(t, store.StoreLog(&raft.Log{Index: 3, Term: 2}))
	require.Equal(t, state{Term: 2, Terms: []core.Term{1, 1, 2}}, stateOf(load(t, s).Storage))
}

func TestARepairLastsUntilItEnds(t *testing.T) {
	s, _ := newStores()
	require.NoError(t, s.BeginRepair(7))
	loaded := load(t, s)
	require.EqualValues(t, 7, loaded.Storage.Standing().Repair)
	require.NoError(t, loaded.Writer.Write([]machine.Record{core.Standing{}}))
	require.Zero(t, load(t, s).Storage.Standing())
}

func TestAFollowerGetsTheLogsThatTrimHasLeft(t *testing.T) {
	s, _ := newStores()
	require.NoError(t, load(t, s).Writer.Write([]machine.Record{appendAfter(0, 1, 1, 2, 2, 3, 3)}))
	saveSnapshot(t, s, 4, 2)
	require.NoError(t, s.Trim(4, 5))
	_, _, err := s.ReadAfter(storage.At(0), 6, storage.CallLimit{Bytes: 1000})
	require.ErrorIs(t, err, raft.ErrLogNotFound)

	prev, logs, err := s.ReadAfter(storage.Cursor{Index: 5, MaxTerm: 1}, 5, storage.CallLimit{Bytes: 1000})
	require.NoError(t, err)
	require.Equal(t, entry.Position{Index: 2, Term: 1}, prev)
	require.Len(t, logs, 3)

	// Trim stops at the snapshot, which then gives the term.
	require.NoError(t, s.Trim(4, 0))
	prev, logs, err = s.ReadAfter(storage.At(4), 6, storage.CallLimit{Bytes: 1})
	require.NoError(t, err)
	require.Equal(t, entry.Position{Index: 4, Term: 2}, prev)
	require.Len(t, logs, 1, "the first log may exceed the limit")
}

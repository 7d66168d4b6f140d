package pebblestore

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/descriptors"
	"github.com/tenet-go/tenet/rsm"
)

// Options configures a DB. All fields but FS and Reserve are required.
type Options struct {
	Dir    string
	FS     vfs.FS
	Logger *slog.Logger
	// Cache is the size of the block cache, MemTable that of a write buffer, and
	// Recent that of the latest changes that are kept in memory. All are in bytes.
	Cache, MemTable int64
	Recent          int
	// IndexValues is how many bytes of small values the index may hold. The others
	// are read from Pebble.
	IndexValues int
	// Reserve is how many bytes of disk space are set aside for Pebble's next manifest,
	// and as many for its options.
	Reserve int64
}

// DB is an open database. Commit must not run concurrently with the commands of
// its state. Close must not run concurrently with anything.
type DB struct {
	options Options
	pebble  *pebble.DB
	cache   *pebble.Cache
	// current is the store of the state, and last the highest generation in use.
	current atomic.Pointer[store]
	last    atomic.Uint32
	// committed is the horizon of the last Commit, and swept that of the sweeper.
	committed, swept atomic.Pointer[horizon]
	// metadata is the committed metadata table.
	metadata string

	// writing guards buffer and batch.
	writing sync.Mutex
	buffer  buffer
	batch   *pebble.Batch

	pins       pins
	retries    retries
	backlog    backlog
	sweeper    sweeper
	wake       chan struct{}
	hurry      chan struct{} // see store.pace
	closing    chan struct{}
	background sync.WaitGroup

	shortages shortages
	// reserving guards the files of the spares.
	reserving sync.Mutex
	// stopWaiting closes closing.
	stopWaiting sync.Once
	// opened means that Open has returned.
	opened atomic.Bool
	// metadataWaits counts the running operations on metadata that wait for a shortage to end.
	metadataWaits atomic.Int32
	// measuring has the calls of Pebble's Metrics.
	measuring sync.WaitGroup
	// size is the last result of Size.
	size atomic.Int64
	// defragmenting counts the running calls of Defragment.
	defragmenting atomic.Int32

	err    atomic.Pointer[error]
	failed chan struct{}
}

// Open opens or creates a database, and returns its state as of the last Commit
// that has survived.
func Open(o Options) (*DB, *kv.State, error) {
	o.FS = cmp.Or[vfs.FS](o.FS, dataFS{vfs.Default})
	db := &DB{options: o, wake: make(chan struct{}, 1), closing: make(chan struct{}), failed: make(chan struct{})}
	db.shortages.blocked = map[any]error{}
	// Pebble takes the write buffers out of the cache.
	db.cache = pebble.NewCache(o.Cache + 2*o.MemTable)
	defer db.cache.Unref() // an open database has a reference of its own
	var err error
	if db.pebble, err = pebble.Open(o.Dir, db.pebbleOptions()); err != nil {
		return nil, nil, fmt.Errorf("open the store in %s: %w", o.Dir, err)
	}
	db.ok(db.checkBlobSizes())
	db.batch, db.pins.count = db.pebble.NewBatch(), map[horizon]int{}
	root, current := tables{0, db}, generation(1)
	root.get(root.key(tableRoot), func(b []byte) {
		r := wire.NewReader(b)
		if found := r.Uvarint("format"); found != format {
			r.Fail("the format is %d, expected %d: use the version of Tenet that wrote it", found, format)
		}
		current = generation(r.AtMost("generation", math.MaxUint32))
		db.ok(r.End())
	})
	root.get(root.key(tableMetadata), func(b []byte) { db.metadata = string(b) })
	s := db.newStore(current)
	db.write(func(b *buffer) { b.set(root.key(tableRoot), wire.AppendUints(nil, format, current)) })
	db.drop(current+1, math.MaxUint32) // restores that were not committed
	s.recover()
	s.loadIndex()
	s.Install()
	db.last.Store(uint32(current))
	db.committed.Store(new(s.horizon()))
	db.swept.Store(&horizon{})
	db.hurry = make(chan struct{}, maxHurry)
	state, err := kv.OpenState(s)
	if err != nil {
		return nil, nil, errors.Join(err, db.pebble.Close())
	}
	_ = db.keepReserve() // Pebble may have used it; the next flush tries again
	db.opened.Store(true)
	db.background.Go(db.sweepInBackground)
	return db, state, nil
}

func (db *DB) pebbleOptions() *pebble.Options {
	o := &pebble.Options{
		FS: markerFS{blobFS{retryingFS{db.options.FS, db}}}, Logger: logger{db.options.Logger}, EventListener: db.listener(),
		FormatMajorVersion: pebble.FormatValueSeparation, DisableWAL: true,
		Cache: db.cache, MemTableSize: uint64(db.options.MemTable),
		L0CompactionThreshold: 8, FlushSplitBytes: 16 << 20, CompactionConcurrencyRange: func() (int, int) { return 1, 3 },
		// Writes wait in awaitRoom instead.
		MemTableStopWritesThreshold: neverStall, L0StopWritesThreshold: neverStall,
	}
	// Tables of values do not overlap, so only their number gets them compacted.
	// Until then, the blob files keep the values that have been swept.
	o.L0CompactionFileThreshold = 32
	// Reads seldom scan over tombstones, so removing those is not urgent.
	o.Experimental.TombstoneDenseCompactionThreshold = -1
	o.Experimental.CompactionGarbageFractionForMaxConcurrency = func() float64 { return 0 }
	o.MaxOpenFiles = descriptors.Database()
	o.Experimental.SpanPolicyFunc = splitTables
	o.Experimental.ValueSeparationPolicy = db.blobPolicy
	for i := range o.Levels {
		o.Levels[i].BlockSize, o.Levels[i].IndexBlockSize, o.Levels[i].FilterPolicy = 8<<10, 64<<10, bloom.FilterPolicy(10)
		o.TargetFileSizes[i] = 32 << 20
	}
	return o
}

// dataFS creates and locks a directory like a node's data directory. With Pebble's
// own mode, every user of the machine could read the keys.
type dataFS struct{ vfs.FS }

func (dataFS) MkdirAll(dir string, _ os.FileMode) error {
	_, err := disk.OS(dir)
	return err
}

func (fs dataFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := fs.FS.Create(name, category)
	if err == nil {
		_ = os.Chmod(name, 0o600) // some file systems have no modes, and the directory protects the file too
	}
	return file, err
}

func (dataFS) Lock(file string) (io.Closer, error) {
	dir, err := disk.OS(filepath.Dir(file))
	if err != nil {
		return nil, err
	}
	unlock, err := dir.Lock()
	if err != nil {
		return nil, err
	}
	return closer(unlock), nil
}

type closer func() error

func (c closer) Close() error { return c() }

// logger implements pebble.Logger.
type logger struct{ *slog.Logger }

func (l logger) Infof(format string, args ...any) { l.Debug("pebble: " + fmt.Sprintf(format, args...)) }
func (l logger) Errorf(format string, args ...any) {
	l.Error("pebble: " + fmt.Sprintf(format, args...))
}

// Fatalf must not return. Pebble calls it if it cannot write its manifest,
// for another reason than a shortage.
func (l logger) Fatalf(format string, args ...any) {
	l.Errorf(format, args...)
	panic("pebble: " + fmt.Sprintf(format, args...))
}

// ok reports whether err is nil. Otherwise the DB fails.
func (db *DB) ok(err error) bool {
	if err == nil {
		return true
	}
	failure := fmt.Errorf("the store in %s has failed: %w", db.options.Dir, err)
	if db.err.CompareAndSwap(nil, &failure) {
		close(db.failed)
	}
	return false
}

// Err returns the first failure of a read or write, except those that are
// retried. After it, the DB neither reads nor writes.
func (db *DB) Err() error {
	if err := db.err.Load(); err != nil {
		return *err
	}
	return nil
}

// Failed is closed when Err is not nil.
func (db *DB) Failed() <-chan struct{} { return db.failed }

// Commit commits the commands or the restore since the last call, together with
// the records and the metadata table.
func (db *DB) Commit(records []rsm.Record, metadata string) error {
	const root = generation(0)
	s, before := db.current.Load(), *db.committed.Load()
	db.write(func(b *buffer) {
		s.commit(b)
		for _, r := range records {
			b.share(root.key(tableRecords, uint64(r.Key)), r.Value)
		}
		if metadata != db.metadata {
			b.share(root.key(tableMetadata), metadata)
			db.metadata = metadata
		}
		if s.generation != before.generation {
			b.set(root.key(tableRoot), wire.AppendUints(nil, format, s.generation))
		}
	})
	if s.horizon() != before {
		db.committed.Store(new(s.horizon()))
		db.wakeSweeper()
	}
	return db.Err()
}

// Record returns a committed record, or "".
func (db *DB) Record(key uint32) (value string, err error) {
	db.flush()
	root := tables{0, db}
	root.get(root.key(tableRecords, uint64(key)), func(b []byte) { value = string(b) })
	return value, db.Err()
}

// Metadata returns the committed metadata table.
func (db *DB) Metadata() string { return db.metadata }

// Sync makes the earlier commits durable.
func (db *DB) Sync() error {
	if db.flush(); db.Err() != nil {
		return db.Err()
	}
	if flushed, err := db.pebble.AsyncFlush(); db.ok(err) {
		select {
		case <-flushed:
		case <-db.failed: // Pebble would retry forever
		}
	}
	return db.Err()
}

// Size returns the size of the database's files in bytes, without those that
// Pebble is writing or about to remove.
func (db *DB) Size() int64 {
	if db.Err() != nil {
		return 0
	}
	if m := db.metrics(); m != nil {
		db.size.Store(int64(m.Table.Local.LiveSize + m.BlobFiles.LiveSize))
	}
	return db.size.Load()
}

// Cached returns how many bytes the block cache holds.
func (db *DB) Cached() int64 { return db.cache.Size() }

// Close syncs and closes the database. The next Open undoes uncommitted commands.
func (db *DB) Close() error {
	db.StopWaiting()
	db.background.Wait()
	err := db.Sync()
	db.measuring.Wait()
	db.writing.Lock()
	defer db.writing.Unlock()
	db.ok(pebble.ErrClosed) // so that a late call gets an error, not Pebble's panic
	return errors.Join(err, db.pebble.Close())
}

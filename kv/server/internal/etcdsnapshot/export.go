package etcdsnapshot

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"log/slog"
	"os"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"google.golang.org/protobuf/proto"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/kv/server/internal/auth"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
)

// File is a snapshot file that exists until it is closed.
type File struct {
	// Database is the file's content. Its SHA-256, Sum, must follow it.
	Database *io.SectionReader
	Sum      []byte
	Close    func()
}

// Export converts the backup that backup writes to a snapshot file. It needs
// space for two copies of the data in dir, or in the temporary directory if dir
// is "". The file has no storage version, so that etcd 3.4 to 3.7 all accept it.
func Export(ctx context.Context, dir string, logger *slog.Logger, backup func(io.Writer) error) (_ *File, err error) {
	sorted, discardSorted, err := scratch(dir)
	if err != nil {
		return nil, err
	}
	defer discardSorted()
	file, discard, err := scratch(dir)
	if err != nil {
		return nil, err
	}
	db, err := bolt.Open(file.Name(), 0, &bolt.Options{
		NoSync: true, NoGrowSync: true, OpenFile: func(string, int, os.FileMode) (*os.File, error) { return file, nil },
	})
	if err != nil {
		discard()
		return nil, err
	}
	ex := &exporter{progress: progress{ctx: ctx, logger: logger}, db: db, byRevision: sorter{file: sorted}}
	result := &File{Close: func() {
		_ = db.Close() // nothing reads the file afterward
		discard()
	}}
	size, err := ex.fill(backup)
	if err == nil {
		ex.begin("snapshot: computing the checksum")
		hash := sha256.New()
		_, err = io.CopyN(io.MultiWriter(hash, ex), io.NewSectionReader(file, 0, size), size)
		result.Database, result.Sum = io.NewSectionReader(file, 0, size), hash.Sum(nil)
	}
	if err != nil {
		result.Close()
		return nil, err
	}
	return result, nil
}

// exporter is the kvsnapshot.Sink that fills etcd's database.
type exporter struct {
	progress
	db *bolt.DB
	// batch holds the puts for the next transaction, by bucket.
	batch     map[string][]record
	batchSize int

	head kvsnapshot.Header
	// byRevision has the entries of the bucket "key". bbolt is fast, and touches
	// little memory, only if they arrive in order.
	byRevision sorter
	// versions counts them, and latest is their highest revision.
	versions, latest uint64
}

// fill returns the size of the database.
func (ex *exporter) fill(backup func(io.Writer) error) (size int64, err error) {
	ex.batch = map[string][]record{}
	for _, name := range []string{keyBucket, metaBucket, leaseBucket, alarmBucket, userBucket, roleBucket, "cluster", "members", "members_removed"} {
		ex.batch[name] = nil // commit creates it
	}
	ex.begin("snapshot: reading the store")
	err = pipe(backup, func(r io.Reader) error {
		_, err := replicated.ReadBackup(r, ex.read)
		return err
	})
	if err != nil {
		return 0, err
	}
	// etcdutl takes the revision from the last entry. This mark is the one that
	// its --bump-revision writes.
	if ex.head.Revision > max(ex.latest, 1) {
		if err := ex.byRevision.add(revisionKey(ex.head.Revision, 0, false), nil); err != nil {
			return 0, err
		}
	}
	ex.begin("snapshot: writing the database")
	if err := ex.byRevision.each(func(key, value []byte) error { return ex.put(keyBucket, key, value) }); err != nil {
		return 0, err
	}
	if err := ex.commit(); err != nil {
		return 0, err
	}
	err = ex.db.View(func(tx *bolt.Tx) error {
		size = tx.Size()
		return nil
	})
	return size, err
}

func (ex *exporter) read(snapshot io.Reader) error {
	table, store, err := meta.ReadHeader(snapshot)
	if err != nil {
		return err
	}
	state, err := auth.Read(table)
	if err != nil {
		return err
	}
	enabled := []byte{0}
	if state.Enabled {
		enabled[0] = 1
	}
	err = errors.Join(ex.put(authBucket, []byte(authEnabledKey), enabled), ex.put(authBucket, []byte(authRevisionKey), bigEndian(max(state.Revision, 1))))
	for name, user := range state.Users {
		err = cmp.Or(err, ex.putMessage(userBucket, []byte(name), user))
	}
	for name, role := range state.Roles {
		err = cmp.Or(err, ex.putMessage(roleBucket, []byte(name), role))
	}
	if err != nil {
		return err
	}
	return kvsnapshot.Read(store, ex)
}

// Header implements kvsnapshot.Sink.
func (ex *exporter) Header(h kvsnapshot.Header) error {
	if ex.head = h; h.Compacted == 0 {
		return nil
	}
	at := revisionKey(h.Compacted, 0, false)
	return errors.Join(ex.put(metaBucket, []byte(scheduledKey), at), ex.put(metaBucket, []byte(finishedKey), at))
}

// Lease implements kvsnapshot.Sink. It rounds the TTL up to whole seconds.
func (ex *exporter) Lease(l kvsnapshot.Lease) error {
	return ex.putMessage(leaseBucket, bigEndian(l.ID), &leasepb.Lease{ID: int64(l.ID), TTL: int64((l.TTL + ticksPerSecond - 1) / ticksPerSecond)})
}

// Base implements kvsnapshot.Sink.
func (ex *exporter) Base(p kvsnapshot.Pair) error { return ex.Change(p) }

// Change implements kvsnapshot.Sink. The number of versions so far serves as
// the sub-revision, which only has to increase within a revision.
func (ex *exporter) Change(p kvsnapshot.Pair) error {
	m := keyValue(p)
	if p.Version == 0 {
		m = &mvccpb.KeyValue{Key: m.Key}
	}
	value, err := proto.Marshal(m)
	if err := errors.Join(err, ex.add(len(value))); err != nil {
		return err
	}
	ex.versions, ex.latest = ex.versions+1, max(ex.latest, p.ModRevision)
	return ex.byRevision.add(revisionKey(p.ModRevision, ex.versions, p.Version == 0), value)
}

func keyValue(p kvsnapshot.Pair) *mvccpb.KeyValue {
	return &mvccpb.KeyValue{
		Key: []byte(p.Key), Value: []byte(p.Value), Lease: int64(p.Lease),
		CreateRevision: int64(p.CreateRevision), ModRevision: int64(p.ModRevision), Version: int64(p.Version),
	}
}

func (ex *exporter) putMessage(bucket string, key []byte, m proto.Message) error {
	value, err := proto.Marshal(m)
	if err != nil {
		return err
	}
	return ex.put(bucket, key, value)
}

func (ex *exporter) put(bucket string, key, value []byte) error {
	ex.batch[bucket] = append(ex.batch[bucket], record{key, value})
	if ex.batchSize += 64 + len(key) + len(value); ex.batchSize >= windowBytes {
		if err := ex.commit(); err != nil {
			return err
		}
	}
	return ex.add(len(value))
}

func (ex *exporter) commit() error {
	batch := ex.batch
	ex.batch, ex.batchSize = map[string][]record{}, 0
	return ex.db.Update(func(tx *bolt.Tx) error {
		for name, records := range batch {
			b, err := tx.CreateBucketIfNotExists([]byte(name))
			if err != nil {
				return err
			}
			b.FillPercent = 0.9
			for _, r := range records {
				if err := b.Put(r.key, r.value); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

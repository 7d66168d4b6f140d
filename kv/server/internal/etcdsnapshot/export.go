package etcdsnapshot

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"google.golang.org/protobuf/proto"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/auth"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// Store is the result of kv.State.Snapshot.
type Store interface {
	kvsnapshot.Source
	io.Closer
	Keys() *kv.Frozen
	SendChanges(func(kvsnapshot.Pair) error) error
}

// File is the database of a snapshot file, which is generated from the store
// while it is written. It has no storage version, so that etcd 3.4 to 3.7 all
// accept it.
type File struct {
	progress progress
	store    Store
	head     kvsnapshot.Header
	// buckets has the entries of all buckets but "key".
	buckets map[string][]record
	// base sorts the pairs from before the compaction by revision. A record has
	// a pair's encoded size and its key, but not its value.
	base   sorter
	layout layout
}

// Export prepares a snapshot file. If the names of the keys are too many to sort
// in memory, it sorts them in dir, or in the temporary directory if dir is "".
// The store must stay open until the result is closed.
func Export(ctx context.Context, dir string, logger *slog.Logger, table *meta.Table, store Store) (*File, error) {
	f := &File{progress: progress{ctx: ctx, logger: logger}, store: store, base: sorter{dir: dir}, buckets: map[string][]record{}}
	for _, name := range []string{keyBucket, metaBucket, leaseBucket, alarmBucket, userBucket, roleBucket, memberBucket, "cluster", "members_removed"} {
		f.buckets[name] = nil
	}
	if err := f.prepare(table); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// prepare finds the layout in a dry run, which needs only the sizes of base pairs.
func (f *File) prepare(table *meta.Table) (err error) {
	f.progress.begin("snapshot: reading the store")
	if err := f.addAuth(table); err != nil {
		return err
	}
	if err := f.store.Send(indexer{f}); err != nil && !errors.Is(err, errIndexed) {
		return err
	}
	for _, records := range f.buckets {
		slices.SortFunc(records, func(a, b record) int { return bytes.Compare(a.key, b.key) })
	}
	var zeros []byte
	blank := func(_ string, size uint64) ([]byte, error) {
		zeros = slices.Grow(zeros, int(size))
		return zeros[:size], nil
	}
	f.layout, err = f.writeBuckets(&pageWriter{out: &f.progress, next: firstNodeID}, blank)
	return err
}

// Size returns the number of bytes that Stream writes.
func (f *File) Size() uint64 { return f.layout.pages * pageBytes }

// Stream writes the database. In a snapshot file, its SHA-256 must follow it.
func (f *File) Stream(out io.Writer) error {
	f.progress.begin("snapshot: sending the database")
	w := &pageWriter{out: io.MultiWriter(&f.progress, out)}
	w.begin(f.layout)
	written, err := f.writeBuckets(w, f.loadBase)
	if err == nil && written != f.layout {
		return fmt.Errorf("the database has the layout %+v, expected %+v", written, f.layout)
	}
	return err
}

// Close releases the temporary file, if there is one.
func (f *File) Close() { f.base.close() }

// baseLoader returns the encoding of a base pair, which has the given size.
type baseLoader func(key string, size uint64) ([]byte, error)

func (f *File) loadBase(key string, size uint64) (value []byte, err error) {
	for p, failed := range f.store.Keys().Pairs(kv.Op{Kind: kv.KindGet, Span: kv.Span{Key: key}, Revision: f.head.Compacted}) {
		value, err = proto.Marshal(keyValue(kvsnapshot.Pair(p)))
		err = cmp.Or(failed, err)
	}
	if err == nil && uint64(len(value)) != size {
		err = fmt.Errorf("key %.100q has %d bytes, expected %d", key, len(value), size)
	}
	return value, err
}

func (f *File) writeBuckets(w *pageWriter, load baseLoader) (layout, error) {
	top := &tree{pages: w, flags: bucketElement}
	for _, name := range slices.Sorted(maps.Keys(f.buckets)) {
		bucket := &tree{pages: w}
		for _, r := range f.buckets[name] {
			bucket.add(element{record: r})
		}
		if name == keyBucket {
			if err := f.writeVersions(&versionWriter{bucket: bucket}, load); err != nil {
				return layout{}, err
			}
		}
		top.add(element{record: record{[]byte(name), bucketValue(bucket.finish())}})
	}
	root := top.finish()
	return layout{root, w.next}, w.err
}

func (f *File) writeVersions(w *versionWriter, load baseLoader) error {
	err := f.base.each(func(revision, entry []byte) error {
		size, n := binary.Uvarint(entry)
		value, err := load(string(entry[n:]), size)
		if err != nil {
			return err
		}
		return w.put(binary.BigEndian.Uint64(revision), false, value)
	})
	if err != nil {
		return err
	}
	if err := f.store.SendChanges(w.change); err != nil || f.head.Revision <= max(w.latest, 1) {
		return err
	}
	// etcdutl takes the revision from the last entry. This mark is the one that
	// its --bump-revision writes.
	return w.bucket.put(revisionKey(f.head.Revision, 0, false), nil)
}

func (f *File) addAuth(table *meta.Table) error {
	state, err := auth.Read(table)
	if err != nil {
		return err
	}
	enabled := []byte{0}
	if state.Enabled {
		enabled[0] = 1
	}
	f.buckets[authBucket] = []record{{[]byte(authEnabledKey), enabled}, {[]byte(authRevisionKey), bigEndian(max(state.Revision, 1))}}
	for name, user := range state.Users {
		err = cmp.Or(err, f.addMessage(userBucket, []byte(name), user))
	}
	for name, role := range state.Roles {
		err = cmp.Or(err, f.addMessage(roleBucket, []byte(name), role))
	}
	return err
}

func (f *File) addMessage(bucket string, key []byte, m proto.Message) error {
	value, err := proto.Marshal(m)
	f.buckets[bucket] = append(f.buckets[bucket], record{key, value})
	return err
}

// indexer is the kvsnapshot.Sink that records what precedes the changes. It then
// returns errIndexed.
type indexer struct{ *File }

var errIndexed = errors.New("all base pairs are indexed")

func (x indexer) Header(h kvsnapshot.Header) error {
	if x.head = h; h.Compacted > 0 {
		at := revisionKey(h.Compacted, 0, false)
		x.buckets[metaBucket] = []record{{[]byte(scheduledKey), at}, {[]byte(finishedKey), at}}
	}
	return nil
}

// Lease rounds the TTL up to whole seconds.
func (x indexer) Lease(l kvsnapshot.Lease) error {
	return x.addMessage(leaseBucket, bigEndian(l.ID), &leasepb.Lease{ID: int64(l.ID), TTL: int64((l.TTL + ticksPerSecond - 1) / ticksPerSecond)})
}

func (x indexer) Base(p kvsnapshot.Pair) error {
	size := proto.Size(keyValue(p))
	return cmp.Or(x.progress.add(size), x.base.add(bigEndian(p.ModRevision), append(binary.AppendUvarint(nil, uint64(size)), p.Key...)))
}

func (indexer) Change(kvsnapshot.Pair) error { return errIndexed }

// versionWriter fills the bucket "key", in revision order.
type versionWriter struct {
	bucket *tree
	// count serves as the sub-revision, which only has to increase within a revision.
	count, latest uint64
}

func (w *versionWriter) put(revision uint64, deleted bool, value []byte) error {
	w.count, w.latest = w.count+1, revision
	return w.bucket.put(revisionKey(revision, w.count, deleted), value)
}

func (w *versionWriter) change(p kvsnapshot.Pair) error {
	m := keyValue(p)
	if p.Version == 0 {
		m = &mvccpb.KeyValue{Key: m.Key}
	}
	value, err := proto.Marshal(m)
	if err != nil {
		return err
	}
	return w.put(p.ModRevision, p.Version == 0, value)
}

func keyValue(p kvsnapshot.Pair) *mvccpb.KeyValue {
	return &mvccpb.KeyValue{
		Key: []byte(p.Key), Value: []byte(p.Value), Lease: int64(p.Lease),
		CreateRevision: int64(p.CreateRevision), ModRevision: int64(p.ModRevision), Version: int64(p.Version),
	}
}

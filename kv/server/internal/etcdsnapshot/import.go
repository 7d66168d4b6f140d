package etcdsnapshot

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"google.golang.org/protobuf/proto"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/auth"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// importer converts a snapshot file. scan reads it once, and WriteTo then
// writes the server's snapshot.
type importer struct {
	source
	progress
	head     kvsnapshot.Header
	metadata *meta.Table
	leases   []kvsnapshot.Lease // by ID
	// byKey has every version of every key. Only those from before the
	// compaction have their values.
	byKey   sorter
	summary Summary
	// refused is the error of WriteTo, unless the reader of its pipe stopped.
	refused error
}

// overhead is at least what the store counts for a pair or a lease besides key
// and value.
const overhead = 256

func (im *importer) scan(bump uint64) error {
	im.head = kvsnapshot.Header{Tick: 1, Origin: fmt.Sprintf("etcd-%x-%d", im.sum[:16], bump)}
	for _, part := range []func() error{im.scanMeta, im.scanLeases, im.scanAuth} {
		if err := part(); err != nil {
			return err
		}
	}
	h := &im.head
	total, history := overhead*uint64(len(im.leases)), uint64(0)
	im.begin("reading the keys")
	err := im.versions(0, func(p kvsnapshot.Pair) error {
		size := overhead + uint64(len(p.Key)+len(p.Value))
		if total += size; bump == 0 && p.ModRevision >= h.Compacted {
			history, p.Value = history+size, ""
		}
		value, err := proto.Marshal(keyValue(p))
		if err != nil {
			return err
		}
		return im.byKey.add([]byte(p.Key), value)
	})
	if err != nil {
		return err
	}
	if bump >= 1<<62 || h.Revision+bump >= 1<<62 {
		return fmt.Errorf("revision %d plus --bump-revision %d is too large, expected less than 2^62", h.Revision, bump)
	} else if bump > 0 {
		h.Revision += bump
		h.Compacted = h.Revision
	}
	// A store at its limits would discard history and reject puts.
	h.Total, h.History = max(kv.DefaultLimits.Total, (2*total)>>20<<20), max(kv.DefaultLimits.History, (2*history)>>20<<20)
	if (kv.Limits{Total: h.Total, History: h.History}) != kv.DefaultLimits {
		im.logger.Warn("raised the store's limits for the imported data; an explicit --quota-backend-bytes, --memory or --history replaces them",
			"memoryMiB", h.Total>>20, "historyMiB", h.History>>20)
	}
	im.summary.Revision, im.summary.Compacted, im.summary.Leases = h.Revision, h.Compacted, len(im.leases)
	return nil
}

func (im *importer) scanMeta() error {
	values, err := im.table(metaBucket)
	if err != nil {
		return err
	}
	if v := string(values[versionKey]); v != "" && !strings.HasPrefix(v, "3.6.") && !strings.HasPrefix(v, "3.7.") {
		return fmt.Errorf("the storage version is %.20q, expected a snapshot of etcd 3.4 to 3.7", v)
	}
	// etcd completes a scheduled compaction when it starts.
	for _, key := range []string{scheduledKey, finishedKey} {
		if value, found := values[key]; found {
			revision, _, err := parseRevisionKey(value)
			if err != nil {
				return err
			}
			im.head.Compacted = max(im.head.Compacted, revision)
		}
	}
	im.head.Revision = max(im.head.Compacted, 1)
	alarms, err := im.table(alarmBucket)
	if len(alarms) > 0 {
		im.logger.Warn("etcd had active alarms, which are not imported: check them with etcdctl alarm list")
	}
	return err
}

func (im *importer) scanLeases() error {
	return im.each(leaseBucket, nil, func(key, value []byte) error {
		var l leasepb.Lease
		switch err := proto.Unmarshal(value, &l); {
		case err != nil || l.ID == 0 || l.TTL <= 0 || !slices.Equal(key, bigEndian(uint64(l.ID))):
			return corrupt("lease %.8x is malformed", key)
		case l.ID < 0:
			return fmt.Errorf("lease %d has a negative ID, which is not supported: revoke it in etcd, and save a new snapshot", l.ID)
		case uint64(l.TTL) > kv.MaxTTL/ticksPerSecond:
			return fmt.Errorf("lease %x has a TTL of %d s, expected at most %d: replace it in etcd, and save a new snapshot", l.ID, l.TTL, kv.MaxTTL/ticksPerSecond)
		}
		im.leases = append(im.leases, kvsnapshot.Lease{ID: uint64(l.ID), TTL: uint64(l.TTL) * ticksPerSecond, Renewed: im.head.Tick})
		return im.add(len(value))
	})
}

func (im *importer) scanAuth() error {
	values, err := im.table(authBucket)
	if err != nil {
		return err
	}
	enabled, revision := string(values[authEnabledKey]), values[authRevisionKey]
	if enabled != "" && enabled != "\x00" && enabled != "\x01" || len(revision) != 0 && len(revision) != 8 {
		return corrupt("the auth settings are malformed")
	}
	state := auth.Imported(enabled == "\x01")
	if len(revision) == 8 && binary.BigEndian.Uint64(revision) > 1 { // etcd starts at 1
		state.Revision = binary.BigEndian.Uint64(revision)
	}
	if state.Users, err = messages[authpb.User](im, userBucket); err != nil {
		return err
	}
	if state.Roles, err = messages[authpb.Role](im, roleBucket); err != nil {
		return err
	}
	im.summary.Users, im.summary.Roles = len(state.Users), len(state.Roles)
	changes, err := state.Changes(&meta.Table{})
	if err == nil {
		im.metadata, err = new(meta.Table).With(changes)
	}
	return err
}

// messages returns the users or the roles, by name.
func messages[T any, P interface {
	*T
	proto.Message
	GetName() []byte
}](im *importer, bucket string) (map[string]P, error) {
	all := map[string]P{}
	return all, im.each(bucket, nil, func(name, value []byte) error {
		m := P(new(T))
		if err := proto.Unmarshal(value, m); err != nil || !slices.Equal(m.GetName(), name) {
			return corrupt("entry %.100q of bucket %q is malformed", name, bucket)
		}
		all[string(name)] = m
		return nil
	})
}

// versions passes the puts and deletions from a revision on to f, in their
// order. It raises the header's revision to the last one.
func (im *importer) versions(from uint64, f func(kvsnapshot.Pair) error) error {
	return im.each(keyBucket, revisionKey(from, 0, false), func(key, value []byte) error {
		revision, deleted, err := parseRevisionKey(key)
		if err != nil {
			return err
		}
		im.head.Revision = max(im.head.Revision, revision)
		if len(value) == 0 && revision <= im.head.Compacted { // the mark of --bump-revision
			return nil
		}
		p, err := decodePair(value)
		if deleted {
			p = kvsnapshot.Pair{Key: p.Key, ModRevision: revision}
		}
		if err != nil || p.Key == "" || p.ModRevision != revision || p.Version == 0 && !deleted {
			return corrupt("a change of revision %d is malformed", revision)
		}
		if err := im.add(len(value)); err != nil {
			return err
		}
		return f(p)
	})
}

func decodePair(b []byte) (kvsnapshot.Pair, error) {
	var m mvccpb.KeyValue
	err := proto.Unmarshal(b, &m)
	return kvsnapshot.Pair{
		Key: string(m.Key), Value: string(m.Value), Lease: uint64(m.Lease),
		CreateRevision: uint64(m.CreateRevision), ModRevision: uint64(m.ModRevision), Version: uint64(m.Version),
	}, err
}

// WriteTo writes the server's snapshot. The data pass through the store's own
// reader, so that a server can start from whatever is written.
func (im *importer) WriteTo(w io.Writer) (int64, error) {
	n, err := io.WriteString(w, im.metadata.Header())
	if err != nil {
		return int64(n), err
	}
	out := kvsnapshot.NewWriter(w)
	err = pipe(im.convert, func(r io.Reader) error {
		if err := kvsnapshot.Read(r, out); err != nil {
			return inconsistent(err)
		}
		return nil
	})
	if err != nil {
		if !errors.Is(err, errUnread) {
			im.refused = err
		}
		return int64(n), err
	}
	rest, err := out.Finish()
	return int64(n) + rest, err
}

func inconsistent(err error) error {
	return fmt.Errorf("the history is corrupt or cannot be represented: %w; put that key again or delete it, compact etcd, and save a new snapshot", err)
}

func (im *importer) convert(w io.Writer) error {
	out := kvsnapshot.NewWriter(w)
	err := out.Header(im.head)
	for _, l := range im.leases {
		err = out.Lease(l) // it repeats an earlier error
	}
	if err != nil {
		return err
	}
	im.begin("writing the keys")
	if err := im.writeBase(out); err != nil {
		return err
	}
	im.begin("writing the history")
	if err := im.versions(im.head.Compacted, out.Change); err != nil {
		return err
	}
	_, err = out.Finish()
	return err
}

// writeBase writes the pairs from before the compaction. It also makes the
// checks that kvsnapshot.Read cannot make, because they need the key order.
func (im *importer) writeBase(out kvsnapshot.Sink) error {
	h := im.head
	im.summary.Keys = 0
	var last *kvsnapshot.Pair
	// step is given each version in turn, and nil after the last one of a key.
	step := func(next *kvsnapshot.Pair) error {
		before := last
		last = next
		if before != nil && before.ModRevision < h.Compacted {
			if before.Version == 0 || next != nil && next.ModRevision <= h.Compacted {
				before = nil // etcd had not yet removed it
			} else if err := out.Base(*before); err != nil {
				return err
			}
		}
		switch {
		case next != nil && next.ModRevision >= h.Compacted:
			if before != nil && before.ModRevision == next.ModRevision {
				return fmt.Errorf("revision %d changes key %.100q twice, which is not supported: compact etcd at a later revision, and save a new snapshot", next.ModRevision, next.Key)
			} else if err := h.Follows(before, next); err != nil {
				return inconsistent(err)
			}
		case next == nil && before != nil && before.Version > 0:
			im.summary.Keys++
			if before.Lease != 0 && !im.hasLease(before.Lease) {
				return fmt.Errorf("key %.100q is attached to lease %x, which does not exist: put the key again or delete it, and save a new snapshot", before.Key, int64(before.Lease))
			}
		}
		return nil
	}
	err := im.byKey.each(func(_, value []byte) error {
		p, err := decodePair(value)
		if err == nil && last != nil && last.Key != p.Key {
			err = step(nil)
		}
		if err := errors.Join(err, im.add(len(value))); err != nil {
			return err
		}
		return step(&p)
	})
	if err != nil {
		return err
	}
	return step(nil)
}

func (im *importer) hasLease(id uint64) bool {
	_, found := slices.BinarySearchFunc(im.leases, id, func(l kvsnapshot.Lease, id uint64) int { return cmp.Compare(l.ID, id) })
	return found
}

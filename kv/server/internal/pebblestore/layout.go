// Package pebblestore implements kv.Storage on Pebble.
//
// # Index
//
// An index in memory has every key with its newest version. It has no large values,
// and small ones only up to Options.IndexValues. Counts and lists of keys never read
// Pebble, and no read has to skip the entries that Pebble keeps for overwritten and
// deleted keys. A write reads Pebble only for a small value that it replaces and the
// index lacks, since that value moves to the table of older versions.
//
// A frozen view is a copy of the index. It needs no Pebble snapshot, because a version
// never changes, and is not swept while the view is open.
//
// # Transactions
//
// Pebble's write-ahead log is off, because the replicated log takes its place.
// A crash therefore loses a suffix of the writes. Versions are written as they
// are made, so a command of any size needs only a small buffer. [DB.Commit] then
// writes the counters, the leases and the replica's records in one batch. [Open]
// undoes the changes that the stored counters do not cover.
//
// # Compaction
//
// Each change records running totals, from which a compaction computes what it
// frees in constant time. A goroutine removes the versions afterwards.
//
// # Restore
//
// Every key begins with a generation. A restore fills a new generation, and the
// next Commit switches to it.
package pebblestore

import (
	"encoding/binary"

	"github.com/cockroachdb/pebble/v2"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
)

// format is the version of this layout.
const format = 1

// A Pebble key is a generation in 4 bytes, a table, and the table's own key.
// Integers in keys are big-endian.
const (
	// The tables of generation 0, which belongs to no store.
	tableRoot     = 'f' // → format, current generation
	tableMetadata = 'm' // → the server's metadata table
	tableRecords  = 'r' // rsm.Record.Key → value

	tableAttached = 'a' // lease, key → nothing
	tableOlder    = 'h' // length of key, key, revision → version
	tableNewest   = 'k' // key → version
	tableLeases   = 'l' // lease → kvsnapshot.Lease
	tableCounters = 's' // → usage, totals, kvsnapshot.Header
	// These two grow at their ends, so Pebble seldom has to rewrite them.
	tableChanges = 'u' // revision, sequence number → change
	tableValues  = 'v' // sequence number → value

	prefixLength = 5
)

type generation uint32

func (g generation) key(table byte, numbers ...uint64) []byte {
	b := append(binary.BigEndian.AppendUint32(make([]byte, 0, 96), uint32(g)), table)
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return b
}

func (g generation) newest(key string) []byte { return append(g.key(tableNewest), key...) }

func (g generation) older(key string, revision uint64) []byte {
	return binary.BigEndian.AppendUint64(wire.AppendString(g.key(tableOlder), key), revision)
}

func (g generation) attached(lease uint64, key string) []byte {
	return append(g.key(tableAttached, lease), key...)
}

// splitTables keeps the changes and the values in files of their own.
func splitTables(start []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	if len(start) >= prefixLength && start[4] < tableValues {
		end = append(start[:4:4], max(start[4]+1, tableChanges)) //nolint:gocritic // a copy
	}
	return pebble.SpanPolicy{}, end, nil
}

// maxInline is the size of the largest value that is stored with its version.
// Such values are also in the index, as far as it has room.
const maxInline = 128

// version is a pair without its key.
type version struct {
	mod, version, create, lease, size uint64
	// value is the key in tableValues, or 0 if the value is inline.
	value  uint64
	inline string

	// omitted means that the version is from the index, which lacks its inline value.
	// Pebble has that value once sequence is flushed. Neither field is stored.
	omitted  bool
	sequence uint64
}

func (v *version) append(b []byte) []byte {
	return wire.AppendString(wire.AppendUints(b, v.mod, v.version, v.create, v.lease, v.size, v.value), v.inline)
}

func readVersion(r *wire.Reader) version {
	return version{
		mod:     r.Uvarint("revision"),
		version: r.Uvarint("version"),
		create:  r.Uvarint("creation"),
		lease:   r.Uvarint("lease"),
		size:    r.Uvarint("size"),
		value:   r.Uvarint("value"),
		inline:  r.String("value"),
	}
}

func (v *version) pair(key string) kv.Pair {
	return kv.Pair{Key: key, Value: v.inline, CreateRevision: v.create, ModRevision: v.mod, Version: v.version, Lease: v.lease}
}

// totals are sums over all changes up to some point.
type totals struct {
	// sequence is the last sequence number. Base pairs use them too.
	sequence uint64
	// The sizes of all changes, of the puts that they replaced, and of the
	// deletions among them.
	changed, replaced, deleted uint64
}

func (t *totals) append(b []byte) []byte {
	return wire.AppendUints(b, t.sequence, t.changed, t.replaced, t.deleted)
}

func readTotals(r *wire.Reader) totals {
	return totals{r.Uvarint("sequence"), r.Uvarint("changed"), r.Uvarint("replaced"), r.Uvarint("deleted")}
}

// change is an entry of tableChanges.
type change struct {
	before totals
	key    string
	version
	// previous is the version that it replaced, or zero. Only mod, size and value
	// are stored.
	previous version
}

func (c *change) append(b []byte) []byte {
	b = c.version.append(wire.AppendString(c.before.append(b), c.key))
	return wire.AppendUints(b, c.previous.mod, c.previous.size, c.previous.value)
}

func readChange(r *wire.Reader) change {
	return change{readTotals(r), r.String("key"), readVersion(r), version{mod: r.Uvarint("revision"), size: r.Uvarint("size"), value: r.Uvarint("value")}}
}

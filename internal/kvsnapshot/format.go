// Package kvsnapshot reads and writes the snapshots of package kv as streams,
// one record at a time.
//
// A snapshot is the line [Format], a header, and three lists: the leases by ID,
// the base pairs by key, and the changes in revision order. A base pair is the
// version of a key that was current at the compacted revision and is older than
// that revision. The changes are all puts and deletions from the compacted
// revision on. Each record is preceded by its length in 4 bytes, and an empty
// record ends a list.
package kvsnapshot

import (
	"encoding/binary"

	"github.com/tenet-go/tenet/internal/wire"
)

// Format is the first line of a snapshot.
const Format = "tenet kv, format 1\n"

// Upper bounds for the fields of a [Lease].
const (
	MaxTTL   = 1 << 30
	MaxLease = 1<<63 - 1
)

// Header holds the counters of a state. Tick and Revision start at 1.
type Header struct {
	Tick, Revision, Compacted uint64
	// Total and History are the fields of kv.Limits.
	Total, History uint64
	// Origin identifies the last renumbering, or is empty. Only if it is set may
	// the compacted revision be one without changes.
	Origin string
}

// Lease is a lease that has not expired.
type Lease struct {
	// TTL is in ticks, and Renewed is the tick of the last renewal.
	ID, TTL, Renewed uint64
	User             string
}

// Pair is convertible to kv.Pair. A deletion has only Key and ModRevision.
type Pair struct {
	Key, Value                  string
	CreateRevision, ModRevision uint64
	Version                     uint64
	Lease                       uint64
}

// Sink receives the records of a snapshot, in the order of its methods.
type Sink interface {
	Header(Header) error
	Lease(Lease) error
	Base(Pair) error
	Change(Pair) error
}

// Source passes the records of a snapshot to a Sink. The result of
// kv.State.Snapshot implements it.
type Source interface{ Send(Sink) error }

// Append appends the encoding of h to b.
func (h Header) Append(b []byte) []byte {
	b = wire.AppendUints(b, h.Tick, h.Revision, h.Compacted, h.Total, h.History)
	if h.Origin != "" { // versions without renumbering can read the rest
		b = wire.AppendString(b, h.Origin)
	}
	return b
}

// DecodeHeader decodes and validates the output of [Header.Append].
func DecodeHeader(b []byte) (Header, error) {
	r := wire.NewReader(b)
	h := Header{Tick: r.Uvarint("tick"), Revision: r.Uvarint("revision"), Compacted: r.Uvarint("compacted revision"),
		Total: r.Uvarint("total limit"), History: r.Uvarint("limit of the history")}
	if r.More() {
		if h.Origin = r.String("origin"); h.Origin == "" {
			r.Fail("the origin is empty")
		}
	}
	if h.Tick == 0 || h.Revision == 0 || h.Compacted > h.Revision {
		r.Fail("inconsistent header: tick %d, revision %d, compacted at %d", h.Tick, h.Revision, h.Compacted)
	}
	return h, r.End()
}

// Append appends the encoding of l to b.
func (l Lease) Append(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(b, l.ID), l.TTL), l.Renewed)
	if l.User != "" {
		b = wire.AppendString(b, l.User)
	}
	return b
}

// DecodeLease decodes the output of [Lease.Append].
func DecodeLease(b []byte) (Lease, error) {
	r := wire.NewReader(b)
	l := Lease{ID: r.Uvarint("lease"), TTL: r.Uvarint("time to live"), Renewed: r.Uvarint("tick of renewal")}
	if r.More() {
		if l.User = r.String("user"); l.User == "" {
			r.Fail("the user name is empty")
		}
	}
	return l, r.End()
}

func (p *Pair) append(b []byte) []byte {
	b = wire.AppendString(wire.AppendString(b, p.Key), p.Value)
	return wire.AppendUints(b, p.CreateRevision, p.ModRevision, p.Version, p.Lease)
}

func decodePair(b []byte) (Pair, error) {
	r := wire.NewReader(b)
	p := Pair{r.String("key"), r.String("value"), r.Uvarint("create revision"), r.Uvarint("mod revision"), r.Uvarint("version"), r.Uvarint("lease")}
	return p, r.End()
}

// possible reports whether the fields of a pair are consistent with each other.
func (p *Pair) possible() bool {
	if p.Version == 0 {
		return *p == Pair{Key: p.Key, ModRevision: p.ModRevision}
	}
	return p.CreateRevision > 1 && p.ModRevision-p.CreateRevision >= p.Version-1 && p.CreateRevision <= p.ModRevision
}

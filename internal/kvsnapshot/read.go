package kvsnapshot

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// Read decodes a snapshot, which must be all of in, and passes its records to
// sink. It stops at the first error. Its memory is bounded by the largest record.
//
// Read checks each record and the order of the records. Two checks need an index
// and are left to the sink: that each change follows the previous version of its
// key (see [Header.Follows]), and that the lease of each current pair exists.
func Read(in io.Reader, sink Sink) error {
	r := &reader{in: bufio.NewReaderSize(in, 1<<16), sink: sink}
	for _, part := range []func() error{r.header, r.leases, r.base, r.changes} {
		if err := part(); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return errors.New("unexpected end of data")
		} else if err != nil {
			return err
		}
	}
	if _, err := r.in.ReadByte(); !errors.Is(err, io.EOF) {
		return errors.Join(err, errors.New("trailing data"))
	}
	return nil
}

type reader struct {
	in     *bufio.Reader
	sink   Sink
	head   Header
	record bytes.Buffer
}

// next reads a record, which is empty at the end of a list. It allocates no more
// than there are bytes to read.
func (r *reader) next() ([]byte, error) {
	var length [4]byte
	if _, err := io.ReadFull(r.in, length[:]); err != nil {
		return nil, err
	}
	r.record.Reset()
	_, err := io.CopyN(&r.record, r.in, int64(binary.BigEndian.Uint32(length[:])))
	return r.record.Bytes(), err
}

// list calls f for each record of a list.
func list[T any](r *reader, decode func([]byte) (T, error), f func(T) error) error {
	for {
		b, err := r.next()
		if err != nil || len(b) == 0 {
			return err
		}
		record, err := decode(b)
		if err != nil {
			return err
		}
		if err := f(record); err != nil {
			return err
		}
	}
}

func (r *reader) header() error {
	format := make([]byte, len(Format))
	if _, err := io.ReadFull(r.in, format); err != nil {
		return err
	}
	if string(format) != Format {
		return fmt.Errorf("it begins with %q, expected %q", format, Format)
	}
	b, err := r.next()
	if err != nil {
		return err
	}
	if len(b) == 0 {
		return errors.New("missing header")
	}
	if r.head, err = DecodeHeader(b); err != nil {
		return err
	}
	return r.sink.Header(r.head)
}

func (r *reader) leases() error {
	before, tick := uint64(0), r.head.Tick
	return list(r, DecodeLease, func(l Lease) error {
		if l.ID <= before || l.ID > MaxLease || l.TTL == 0 || l.TTL > MaxTTL || l.Renewed == 0 || l.Renewed > tick || tick-l.Renewed > l.TTL {
			return fmt.Errorf("lease %d of %d ticks, renewed in tick %d, cannot follow lease %d in tick %d", l.ID, l.TTL, l.Renewed, before, tick)
		}
		before = l.ID
		return r.sink.Lease(l)
	})
}

func (r *reader) base() error {
	before := ""
	return list(r, decodePair, func(p Pair) error {
		if p.Key <= before || !p.possible() || p.Version == 0 || p.ModRevision >= r.head.Compacted {
			return fmt.Errorf("key %.100q of revision %d cannot follow key %.100q before revision %d", p.Key, p.ModRevision, before, r.head.Compacted)
		}
		before = p.Key
		return r.sink.Base(p)
	})
}

// changes reads the changes. Every revision has some, except revision 1 and the
// revision at which a renumbering has compacted.
func (r *reader) changes() error {
	h := r.head
	last, first := max(h.Compacted, 2)-1, true
	err := list(r, decodePair, func(p Pair) error {
		next := p.ModRevision == last+1 || p.ModRevision == last && !first || first && h.Origin != "" && p.ModRevision == h.Compacted+1
		if p.Key == "" || !next || p.ModRevision > h.Revision || !p.possible() {
			return fmt.Errorf("revision %d cannot change key %.100q to version %d after revision %d", p.ModRevision, p.Key, p.Version, last)
		}
		last, first = p.ModRevision, false
		return r.sink.Change(p)
	})
	if err == nil && last != h.Revision && (!first || h.Origin == "" || h.Revision != h.Compacted) {
		return fmt.Errorf("revision %d has no changes", last+1)
	}
	return err
}

// Follows returns an error unless change p can follow before, the latest earlier
// record of its key in the snapshot. before is nil if there is none.
func (h Header) Follows(before, p *Pair) error {
	var ok bool
	switch {
	case p.ModRevision == h.Compacted:
		ok = before == nil // the compaction has discarded it
	case before == nil || before.Version == 0:
		ok = p.Version == 1 && p.CreateRevision == p.ModRevision && (before == nil || before.ModRevision < p.ModRevision)
	default:
		ok = before.ModRevision < p.ModRevision && (p.Version == 0 || p.Version == before.Version+1 && p.CreateRevision == before.CreateRevision)
	}
	if !ok {
		return fmt.Errorf("revision %d cannot change key %.100q to version %d", p.ModRevision, p.Key, p.Version)
	}
	return nil
}

package kv

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/tenet-go/tenet/internal/wire"
)

// snapshotFormat begins a snapshot. Then come records: the numbers of the state,
// its leases, the pairs from before the compaction by key, and the changes since
// then in their order. Each record has its length before it, in 4 bytes, and each
// of the three lists ends with an empty record.
const snapshotFormat = "tenet kv, format 1\n"

// snapshot is a state that stays as it is.
type snapshot struct {
	head      []byte
	leases    []byte
	compacted uint64
	index     index
	changes   []*Pair
}

// Snapshot implements rsm.StateMachine. It copies only the leases; the rest of
// the state is copied on write.
func (s *State) Snapshot() io.WriterTo {
	var head []byte
	head = wire.AppendUints(head, s.tick, s.revision, s.compacted, s.limits.Total, s.limits.History)
	if s.origin != "" { // otherwise older versions can read the snapshot
		head = wire.AppendString(head, s.origin)
	}
	var leases []byte
	for _, l := range s.leases {
		one := l.record()
		leases = append(appendLength(leases, len(one)), one...)
	}
	return &snapshot{head, appendLength(leases, 0), s.compacted, s.index.freeze(), s.changes}
}

// record returns the encoding of a lease. The user is left out if there is none.
func (l *lease) record() []byte {
	b := binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(nil, l.id), l.ttl), l.renewed)
	if l.user != "" {
		b = wire.AppendString(b, l.user)
	}
	return b
}

func appendLength(b []byte, n int) []byte { return binary.BigEndian.AppendUint32(b, uint32(n)) }

// recordWriter writes records, and remembers its first error.
type recordWriter struct {
	out     *bufio.Writer
	record  []byte
	written int64
}

func (w *recordWriter) write(b []byte) {
	n, _ := w.out.Write(b) // Flush returns the error
	w.written += int64(n)
}

func (w *recordWriter) pair(p *Pair) {
	w.record = appendPair(append(w.record[:0], 0, 0, 0, 0), p)
	binary.BigEndian.PutUint32(w.record, uint32(len(w.record)-4))
	w.write(w.record)
}

func (w *recordWriter) end() { w.write([]byte{0, 0, 0, 0}) }

// WriteTo implements io.WriterTo.
func (s *snapshot) WriteTo(out io.Writer) (int64, error) {
	w := &recordWriter{out: bufio.NewWriterSize(out, 1<<16)}
	w.write([]byte(snapshotFormat))
	w.write(appendLength(nil, len(s.head)))
	w.write(s.head)
	w.write(s.leases)
	for h := range s.index.within(Span{End: Last}) {
		oldest := h.newest
		if len(h.older) > 0 {
			oldest = h.older[0]
		}
		if oldest.ModRevision < s.compacted {
			w.pair(oldest)
		}
	}
	w.end()
	for _, p := range s.changes {
		w.pair(p)
	}
	w.end()
	return w.written, w.out.Flush()
}

// recordReader reads records, and remembers its first error.
type recordReader struct {
	in     *bufio.Reader
	record bytes.Buffer
	err    error
}

// next reads a record. It returns false at the end of a list. No more memory is
// taken than there are bytes to read.
func (r *recordReader) next() (*wire.Reader, bool) {
	var length [4]byte
	if r.err == nil {
		_, r.err = io.ReadFull(r.in, length[:])
	}
	n := binary.BigEndian.Uint32(length[:])
	if r.err != nil || n == 0 {
		return nil, false
	}
	r.record.Reset()
	if _, r.err = io.CopyN(&r.record, r.in, int64(n)); r.err != nil {
		return nil, false
	}
	return wire.NewReader(r.record.Bytes()), true
}

func (r *recordReader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// Restore implements rsm.StateMachine. It rejects a malformed or inconsistent
// snapshot.
func (s *State) Restore(in io.Reader) error {
	r := &recordReader{in: bufio.NewReaderSize(in, 1<<16)}
	restored, err := restore(r)
	if err != nil {
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			err = errors.New("unexpected end of data")
		}
		return fmt.Errorf("kv: restore a snapshot: %w", err)
	}
	*s = *restored
	return nil
}

func restore(r *recordReader) (*State, error) {
	format := make([]byte, len(snapshotFormat))
	if _, err := io.ReadFull(r.in, format); err != nil {
		return nil, err
	}
	if string(format) != snapshotFormat {
		return nil, fmt.Errorf("it begins with %q, expected %q", format, snapshotFormat)
	}
	s := NewState()
	s.readHead(r)
	s.readLeases(r)
	s.readPairs(r)
	s.readChanges(r)
	s.readAttached(r)
	if r.err != nil {
		return nil, r.err
	}
	if _, err := r.in.ReadByte(); !errors.Is(err, io.EOF) {
		return nil, errors.Join(err, errors.New("trailing data"))
	}
	s.before = s.revision
	return s, nil
}

func (s *State) readHead(r *recordReader) {
	one, some := r.next()
	if !some {
		r.fail(errors.New("missing header"))
		return
	}
	s.tick, s.revision, s.compacted = one.Uvarint("tick"), one.Uvarint("revision"), one.Uvarint("compacted revision")
	s.limits = Limits{one.Uvarint("total limit"), one.Uvarint("limit of the history")}
	if one.More() {
		if s.origin = one.String("origin"); s.origin == "" {
			one.Fail("the origin is empty")
		}
	}
	if s.tick == 0 || s.revision == 0 || s.compacted > s.revision {
		one.Fail("inconsistent header: tick %d, revision %d, compacted at %d", s.tick, s.revision, s.compacted)
	}
	r.fail(one.End())
}

func (s *State) readLeases(r *recordReader) {
	for before := uint64(0); ; {
		one, some := r.next()
		if !some {
			return
		}
		l := &lease{id: one.Uvarint("lease"), ttl: one.Uvarint("time to live"), renewed: one.Uvarint("tick of renewal")}
		if r.record.Len() > len(l.record()) {
			l.user = readUser(one)
		}
		if l.id <= before || l.id > MaxLease || l.ttl == 0 || l.ttl > MaxTTL || l.renewed == 0 || l.renewed > s.tick || l.over(s.tick) {
			one.Fail("lease %d of %d ticks, renewed in tick %d, cannot follow lease %d in tick %d", l.id, l.ttl, l.renewed, before, s.tick)
		}
		if r.fail(one.End()); r.err != nil {
			return
		}
		before = l.id
		s.leases = append(s.leases, l)
		s.size += l.size()
	}
}

// readPairs reads the pairs from before the compaction.
func (s *State) readPairs(r *recordReader) {
	for before := ""; ; {
		one, some := r.next()
		if !some {
			return
		}
		p := readPair(one)
		if p.Key <= before || !p.possible() || p.Version == 0 || p.ModRevision >= s.compacted {
			one.Fail("key %.100q of revision %d cannot follow key %.100q before revision %d", p.Key, p.ModRevision, before, s.compacted)
		}
		if r.fail(one.End()); r.err != nil {
			return
		}
		before = p.Key
		s.index.change(p.Key).add(&p)
		s.size += p.size()
	}
}

// possible reports whether the numbers of a pair can be together.
func (p *Pair) possible() bool {
	if p.Version == 0 {
		return *p == Pair{Key: p.Key, ModRevision: p.ModRevision}
	}
	return p.CreateRevision > 1 && p.ModRevision-p.CreateRevision >= p.Version-1 && p.CreateRevision <= p.ModRevision
}

// readChanges reads the changes. Each revision has some, except the first one and
// the one that Renumber has compacted at.
func (s *State) readChanges(r *recordReader) {
	last := max(s.compacted, 2) - 1
	for {
		one, some := r.next()
		skipped := s.origin != "" && len(s.changes) == 0
		if !some {
			if last != s.revision && (!skipped || s.revision != s.compacted) {
				r.fail(fmt.Errorf("revision %d has no changes", last+1))
			}
			return
		}
		p := readPair(one)
		next := p.ModRevision == last+1 || p.ModRevision == last && len(s.changes) > 0 || skipped && p.ModRevision == s.compacted+1
		if p.Key == "" || !next || p.ModRevision > s.revision || !s.follows(&p) {
			one.Fail("revision %d cannot change key %.100q to version %d after revision %d", p.ModRevision, p.Key, p.Version, last)
		}
		if r.fail(one.End()); r.err != nil {
			return
		}
		last = p.ModRevision
		h := s.index.change(p.Key)
		p.Key = h.key
		h.add(&p)
		s.record(&p)
	}
}

// follows reports whether a change can be the next one of its key.
func (s *State) follows(p *Pair) bool {
	h := s.index.get(p.Key)
	switch {
	case !p.possible():
		return false
	case p.ModRevision == s.compacted:
		return h == nil // what was before is forgotten
	case h.live() == nil:
		return p.Version == 1 && p.CreateRevision == p.ModRevision && (h == nil || h.newest.ModRevision < p.ModRevision)
	}
	before := h.newest
	return before.ModRevision < p.ModRevision && (p.Version == 0 || p.Version == before.Version+1 && p.CreateRevision == before.CreateRevision)
}

// readAttached finds the keys of the leases.
func (s *State) readAttached(r *recordReader) {
	for h := range s.index.within(Span{End: Last}) {
		if p := h.live(); p != nil && p.Lease != 0 {
			if s.lease(p.Lease) == nil {
				r.fail(fmt.Errorf("key %.100q refers to lease %d, which does not exist", h.key, p.Lease))
				return
			}
			s.attach(nil, p)
		}
	}
}

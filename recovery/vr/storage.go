package vr

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Entered records that the node has left all views before View.
type Entered struct{ View uint64 }

func (r Entered) String() string { return fmt.Sprintf("entered view %d", r.View) }

// AppendTo implements machine.Data.
func (r Entered) AppendTo(b []byte) []byte { return encode(append(b, tagEntered), r.View) }

// Logged records the entries that follow the index After. It never shortens the
// log.
type Logged struct {
	After   uint64
	Entries []string
	Commit  uint64
}

func (r Logged) String() string {
	return fmt.Sprintf("logged after %d %q, commit %d", r.After, r.Entries, r.Commit)
}

// AppendTo implements machine.Data.
func (r Logged) AppendTo(b []byte) []byte {
	return encode(append(b, tagLogged), r.After, r.Entries, r.Commit)
}

// Adopted records that the log is that of the node's view: Entries replace all that
// follows Commit. It is the only record that drops entries which no snapshot has.
type Adopted struct {
	Commit  uint64
	Entries []string
}

func (r Adopted) String() string { return fmt.Sprintf("adopted after %d %q", r.Commit, r.Entries) }

// AppendTo implements machine.Data.
func (r Adopted) AppendTo(b []byte) []byte { return encode(append(b, tagAdopted), r.Commit, r.Entries) }

// Checkpoint records a snapshot, which replaces the entries up to its index.
type Checkpoint struct{ Snapshot machine.Blob }

func (r Checkpoint) String() string { return fmt.Sprintf("checkpoint %v", r.Snapshot) }

// AppendTo implements machine.Data.
func (r Checkpoint) AppendTo(b []byte) []byte { return encode(append(b, tagCheckpoint), r.Snapshot) }

// Compacts implements machine.Compaction.
func (Checkpoint) Compacts() {}

// Received records that the bytes of a snapshot have arrived up to Offset.
type Received struct {
	Snapshot machine.Blob
	Offset   uint64
}

func (r Received) String() string { return fmt.Sprintf("received %v to %d", r.Snapshot, r.Offset) }

// AppendTo implements machine.Data.
func (r Received) AppendTo(b []byte) []byte {
	return encode(append(b, tagReceived), r.Snapshot, r.Offset)
}

// next returns the offset of the first byte of s that has not arrived.
func (r Received) next(s machine.Blob) uint64 {
	if r.Snapshot != s {
		return 0
	}
	return r.Offset
}

// Stamp orders logs by recency. Normal is the last view whose log the node
// adopted, and Op is the index of the last entry (VR §4.2).
type Stamp struct{ Normal, Op uint64 }

// After reports whether a view change prefers s to t.
func (s Stamp) After(t Stamp) bool {
	return s.Normal > t.Normal || s.Normal == t.Normal && s.Op > t.Op
}

// Storage is the fold of a node's records.
type Storage struct {
	view, normal, commit uint64
	snapshot             machine.Blob
	// log has the entries after the snapshot. Messages and clones share its
	// elements, so they never change.
	log      []string
	incoming Received
}

// View returns the latest view that the node has entered.
func (s *Storage) View() uint64 { return s.view }

// Stamp returns how recent the log is.
func (s *Storage) Stamp() Stamp { return Stamp{s.normal, s.op()} }

// Log returns the index of the snapshot, and the entries after it. They must not be
// changed.
func (s *Storage) Log() (after uint64, entries []string) { return s.snapshot.Index, slices.Clip(s.log) }

func (s *Storage) op() uint64 { return s.snapshot.Index + count(s.log) }

// between returns the entries after one index and up to another.
func (s *Storage) between(after, last uint64) []string {
	return slices.Clip(s.log[after-s.snapshot.Index : last-s.snapshot.Index])
}

// batch returns the entries after an index that fit into so many bytes, and at
// least one if there is one.
func (s *Storage) batch(after uint64, bytes int) []string {
	entries := s.between(after, s.op())
	for i, e := range entries {
		if bytes -= size(e); bytes < 0 && i > 0 {
			return entries[:i:i]
		}
	}
	return entries
}

// lacks reports whether t knows of committed entries that s certainly does not
// have.
func (s *Storage) lacks(t *Storage) bool {
	after := max(s.commit, t.snapshot.Index)
	return t.commit > s.op() || t.commit > after && !slices.Equal(s.between(after, t.commit), t.between(after, t.commit))
}

func count[T any](list []T) uint64 { return uint64(len(list)) }

// size returns how many bytes entries count for in limits.
func size(entries ...string) (bytes int) {
	const overhead = 16
	for _, e := range entries {
		bytes += len(e) + overhead
	}
	return bytes
}

// Add implements machine.Durable.
func (s *Storage) Add(r machine.Record) error {
	if !s.admits(r) {
		return fmt.Errorf("vr: storage: %.200v cannot follow view %d, last normal view %d, entries after %d to %d, commit %d",
			r, s.view, s.normal, s.snapshot.Index, s.op(), s.commit)
	}
	switch r := r.(type) {
	case Entered:
		s.view = r.View
	case Logged:
		if r.After == s.op() {
			s.log = append(s.log, r.Entries...)
		} else {
			rest := s.between(min(r.After+count(r.Entries), s.op()), s.op())
			s.log = slices.Concat(s.between(s.snapshot.Index, r.After), r.Entries, rest)
		}
		s.commit = r.Commit
	case Adopted:
		s.log = append(s.between(s.snapshot.Index, r.Commit), r.Entries...)
		s.normal, s.commit = s.view, r.Commit
	case Checkpoint:
		s.log = slices.Clone(s.between(min(r.Snapshot.Index, s.op()), s.op()))
		s.snapshot, s.commit = r.Snapshot, max(s.commit, r.Snapshot.Index)
		if s.incoming.Snapshot.Index <= r.Snapshot.Index {
			s.incoming = Received{}
		}
	case Received:
		s.incoming = r
	}
	return nil
}

// admits reports whether a node can have written r next.
func (s *Storage) admits(r machine.Record) bool {
	switch r := r.(type) {
	case Entered:
		return r.View > s.view
	case Logged:
		return s.commit <= min(r.After, r.Commit) && r.After <= s.op() && r.Commit <= r.After+count(r.Entries)
	case Adopted:
		return s.normal < s.view && s.commit <= r.Commit && r.Commit <= s.op()
	case Checkpoint:
		return r.Snapshot.Index > s.snapshot.Index
	case Received:
		return r.Snapshot.Index > s.snapshot.Index && s.incoming.next(r.Snapshot) < r.Offset && r.Offset < r.Snapshot.Size
	}
	return false
}

// summaryBytes bounds the entries of one record of Records. It is small, because
// a host's appends wait while it writes such a record.
const summaryBytes = 512

// Records implements machine.Summarized.
func (s *Storage) Records() (records []machine.Record) {
	if s.normal > 0 {
		records = append(records, Entered{s.normal}, Adopted{})
	}
	if s.view > s.normal {
		records = append(records, Entered{s.view})
	}
	if s.snapshot.Index > 0 {
		records = append(records, Checkpoint{s.snapshot})
	}
	for after := s.snapshot.Index; after < s.op(); {
		entries := s.batch(after, summaryBytes)
		records = append(records, Logged{after, entries, min(s.commit, after+count(entries))})
		after += count(entries)
	}
	if s.incoming.Offset > 0 {
		records = append(records, s.incoming)
	}
	return records
}

// Blobs implements machine.BlobKeeper.
func (s *Storage) Blobs() []machine.Blob {
	return slices.DeleteFunc([]machine.Blob{s.snapshot, s.incoming.Snapshot}, func(b machine.Blob) bool { return b.Index == 0 })
}

// Clone implements machine.Durable.
func (s *Storage) Clone() machine.Durable { return new(s.clone()) }

func (s *Storage) clone() Storage {
	c := *s
	c.log = slices.Clip(s.log)
	return c
}

// AppendTo implements machine.Durable.
func (s *Storage) AppendTo(b []byte) []byte {
	return encode(b, s.view, s.normal, s.commit, s.snapshot, s.log, s.incoming.Snapshot, s.incoming.Offset)
}

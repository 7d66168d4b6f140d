package wal

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// summary is the records that replace those of a group.
type summary struct {
	group *group
	// ready reports that records are set. It is guarded by the log's mutex, and
	// then only the log's goroutine uses the rest.
	ready   bool
	records []machine.Record // that are not in a frame yet
	// optional reports that Close need not finish the summary.
	optional bool
	size     int64
	home     *segment // where it was begun
	// total is what size will be in the end. It is 0 until the log is exhausted.
	total int64
}

// encoded is a record that was encoded in advance.
type encoded []byte

func (r encoded) AppendTo(b []byte) []byte { return append(b, r...) }
func (r encoded) String() string           { return fmt.Sprintf("a record of %d bytes", len(r)) }

// Replace atomically replaces all records that the group has appended so far.
// After a crash, the old records apply unless all new ones were durable.
// Records appended in the meantime follow the new ones. Replace encodes the
// records before it returns, and does not wait for the disk. They are written
// in parts, so other groups can append in between.
func (l *Log) Replace(id uint64, records []machine.Record) {
	s := &summary{ready: true, records: make([]machine.Record, len(records))}
	for i, r := range records {
		s.records[i] = encoded(r.AppendTo(nil))
	}
	l.begin(id, s)
}

// BeginReplace is Replace in two steps that both take constant time, for
// records that add up to the same state as those they replace. The records that
// are later given to finish replace what the group had appended when
// BeginReplace was called.
//
// Any goroutine may call finish, once. The log takes over the slice, and encodes
// each record when it writes it, so the records must not change. Close abandons
// an unfinished replacement, which leaves the old records. So does a log that has
// no room for it. On a slow disk, appends have priority, but wait for at least one
// whole record: keep them small.
func (l *Log) BeginReplace(id uint64) (finish func([]machine.Record)) {
	s := &summary{optional: true}
	l.begin(id, s)
	return func(records []machine.Record) {
		l.mu.Lock()
		defer l.mu.Unlock()
		s.records, s.ready = records, true
		l.signal()
	}
}

func (l *Log) begin(id uint64, s *summary) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil || l.closed {
		return
	}
	s.group = l.group(id)
	s.group.recovered = nil
	s.group.pending++
	l.mark(kindBegin, s.group, s)
}

// Replaced reports whether all replacements of a group's records are durable.
// The error is that of a log that has failed.
func (l *Log) Replaced(id uint64) (bool, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.group(id).pending == 0, l.err
}

// Reclaimable reports whether a summary of the group would free enough segments
// to be worth writing before Options.Summarize requests one. Call it after the
// group's state has shrunk.
func (l *Log) Reclaimable(id uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.groups[id]
	if g == nil || g.home == nil || g.pending > 0 {
		return false
	}
	if l.pool.exhausted() != nil {
		return l.behind(g.home) > 0 // any segment is worth it
	}
	return l.behind(g.home) > l.summarySegments()
}

const (
	// leastSpacing is how many times the size of the last summaries the log grows
	// before the next ones. It bounds their cost.
	leastSpacing = 2
	// Summaries of largeSummary bytes or more get wideSpacing instead, as far as that
	// takes at most wideSegments. For example, Raft keeps 16 MiB of entries before each
	// snapshot. Those are written again after every third segment, and not after each.
	// Smaller summaries cost too little to be worth the disk space.
	largeSummary = 4 << 20
	wideSpacing  = 16
	wideSegments = 2
)

// summarySegments returns by how many segments the size of the last summaries delays
// the next ones.
func (l *Log) summarySegments() uint32 {
	bytes := l.summaryBytes()
	least := leastSpacing * bytes / l.o.SegmentBytes
	if bytes < largeSummary {
		return uint32(least)
	}
	wide := min(wideSpacing*bytes/l.o.SegmentBytes, wideSegments)
	return uint32(max(least, wide))
}

// summaryBytes returns the size of the last summaries of all groups.
func (l *Log) summaryBytes() (sum int64) {
	for _, g := range l.groups {
		sum += g.summary
	}
	return sum
}

// writable returns the oldest summary that has parts to write, or nil.
func (l *Log) writable() *summary {
	for _, s := range l.summaries {
		if s.ready && !(s.optional && l.closed) {
			return s
		}
	}
	return nil
}

// drop forgets the unfinished summary of a group, which has a newer one or is
// removed.
func (l *Log) drop(g *group) {
	l.summaries = slices.DeleteFunc(l.summaries, func(s *summary) bool {
		if s.group == g {
			g.pending--
		}
		return s.group == g
	})
}

// urgent reports whether summaries must not be paced: a caller may be waiting for
// one, or the disk is full.
func (l *Log) urgent() bool {
	return slices.ContainsFunc(l.summaries, func(s *summary) bool { return !s.optional }) || l.pool.problem() != nil
}

// writeWithParts writes f together with the next parts of summaries. Without
// pacing, those have at least as many bytes as f, so that the log grows by at
// most the size of a summary while that summary is written.
func (l *Log) writeWithParts(f *frame) error {
	begun, appends := l.rt.Now(), len(f.buf)-frameHeader
	if len(l.summaries) == 0 {
		l.pacer.rest()
	} else {
		l.fitSummaries()
		quota := max(l.partBytes, len(f.buf))
		if !l.urgent() {
			quota = min(quota, l.pacer.quota(begun, appends))
		}
		if err := l.addParts(f, len(f.buf)+quota); err != nil {
			return err
		}
	}
	parts := len(f.buf) - frameHeader - appends
	err := l.write(f)
	l.pacer.record(begun, l.rt.Now(), appends, parts)
	return err
}

// addParts adds the next parts of summaries to f, until it has room bytes. It
// encodes without the mutex, which Append needs.
func (l *Log) addParts(f *frame, room int) error {
	for {
		l.mu.Lock()
		s := l.writable()
		l.mu.Unlock()
		if s == nil {
			return nil
		}
		if s.total == 0 && l.pool.exhausted() != nil {
			return nil // it has just become ready, and the next frame checks whether it fits
		}
		for len(s.records) > 0 && len(f.buf) < room {
			start := len(f.buf)
			f.buf = s.records[0].AppendTo(beginEntry(f.buf, kindPart, s.group.id))
			if size := len(f.buf) - start - entryHeader; size > l.o.MaxRecord {
				return &TooLargeError{s.group.id, size, l.o.MaxRecord}
			}
			endEntry(f.buf, start)
			s.size += int64(len(f.buf) - start)
			s.records[0], s.records = nil, s.records[1:]
		}
		if len(s.records) > 0 {
			return nil
		}
		f.buf = beginEntry(f.buf, kindEnd, s.group.id) // its length stays 0
		f.ends = append(f.ends, s)
		l.summaries = slices.DeleteFunc(l.summaries, func(o *summary) bool { return o == s })
	}
}

// encodedSize returns how many bytes the rest of a summary takes. It stops counting
// above limit.
func encodedSize(records []machine.Record, limit int64) int64 {
	size := int64(entryHeader) // of its end
	var scratch []byte
	for _, r := range records {
		if size > limit {
			break
		}
		scratch = r.AppendTo(scratch[:0])
		size += entryHeader + int64(len(scratch))
	}
	return size
}

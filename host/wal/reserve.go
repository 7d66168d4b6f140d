package wal

import (
	"slices"

	"github.com/tenet-go/tenet/internal/private"
)

// A log that lacks the space or the descriptor for its next segment is exhausted: it has
// only the rest of the current one. The second half of that segment is the reserve, which
// is given out by importance. Each use must leave the fraction 1/n of the segment free.
const (
	// New commands end where the reserve begins. The log is then full.
	commandsLeave = 2
	// One large command may reach into the reserve. So may a summary that frees a segment
	// only together with those of other groups, which may not fit.
	largeLeaves = 4
	// Entries that a leader has accepted, or that reads wait for, come next.
	entriesLeave = 8
	// A summary that frees a segment ends the exhaustion. The rest is for votes and terms.
	freeingLeaves = 16
)

// recordOverhead is about what a protocol and the log add to the bytes of a command.
const recordOverhead = 64

// space accounts for the current segment. It is guarded by the log's mutex.
type space struct {
	// size is that of the segment, and left is how much of it no durable frame has used.
	size, left int64
	// writing is the size of the frame that is being written.
	writing int64
	// admitted counts the bytes that an exhausted log has admitted, and not written yet.
	admitted int64
	// summarizing counts the bytes that the summaries of an exhausted log still need.
	summarizing int64
	// declined means that an exhausted log has had no room for a leader's entries.
	declined bool
}

// Full is for Tenet's own services. It returns Stats.Full. Without a shortage, it takes
// no lock.
func (l *Log) Full(private.Key) error {
	if !l.isShort() {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.full()
}

// Admit is for Tenet's own services. It returns the shortage for which the log has no
// room for a new command of this size, or nil. Without a shortage, it takes no lock.
func (l *Log) Admit(_ private.Key, bytes int) error {
	if !l.isShort() {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if cause := l.full(); cause != nil {
		return cause
	}
	return l.admit(bytes, largeLeaves)
}

// AdmitReserved is for Tenet's own services. It is Admit for entries that may use the
// reserve. If it fails, the log is full until it has another segment.
func (l *Log) AdmitReserved(_ private.Key, bytes int) error {
	if !l.isShort() {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	cause := l.admit(bytes, entriesLeave)
	if cause != nil && !l.space.declined {
		l.space.declined = true
		l.short = true // so that the log's goroutine reports it
		l.signal()
	}
	return cause
}

// Short is for Tenet's own services. It reports whether Admit or AdmitReserved may fail. It
// takes no lock.
func (l *Log) Short(private.Key) bool { return l.isShort() }

// Declined is for Tenet's own services. It returns the shortage for which AdmitReserved has
// failed, until the log has another segment.
func (l *Log) Declined(private.Key) error {
	if !l.isShort() {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.space.declined {
		return nil
	}
	return l.full()
}

// Left is for Tenet's own services. It returns how many bytes of new commands an exhausted
// log can take, and the shortage. The shortage is nil if the log is not exhausted.
func (l *Log) Left(private.Key) (bytes int64, cause error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.space.left - l.space.summarizing - l.queued() - l.space.size/largeLeaves, l.pool.exhausted()
}

func (l *Log) isShort() bool { return l.pool.lack.Load() != nil || l.waiting.Load() != nil }

// admit counts bytes that will be appended, unless they would leave less than the fraction
// 1/leave of an exhausted log's segment. The mutex is held.
func (l *Log) admit(bytes int, leave int64) error {
	if cause := l.waiting.Load(); cause != nil {
		return *cause
	}
	cause := l.pool.exhausted()
	if cause == nil {
		return nil
	}
	// What was admitted may be queued already, and must not count twice.
	coming := max(l.queued(), l.space.admitted) + int64(bytes) + recordOverhead
	if l.space.left-l.space.summarizing-coming < l.space.size/leave {
		return cause
	}
	l.space.admitted = coming
	return nil
}

// full returns Stats.Full. The mutex is held.
func (l *Log) full() error {
	if cause := l.waiting.Load(); cause != nil {
		return *cause
	}
	cause := l.pool.exhausted()
	if cause == nil {
		return nil
	}
	room := l.space.left - l.space.summarizing - l.queued()
	if room >= l.space.size/commandsLeave && !l.space.declined {
		return nil
	}
	return cause
}

// queued returns the size of the frames that are not durable yet. The mutex is held.
func (l *Log) queued() int64 {
	bytes := l.space.writing
	for _, f := range l.frames {
		bytes += int64(len(f.buf))
	}
	return bytes
}

// measure records where the log ends. The mutex is held.
func (l *Log) measure() {
	s := l.segments[len(l.segments)-1]
	l.space.size = s.size
	l.space.left = s.size - l.end.offset()
}

// fitSummaries abandons the summaries that an exhausted log cannot finish, or that free
// nothing. Their groups keep their old records, as after a crash. It runs before each
// frame with parts, because a log may become exhausted in the middle of a summary.
func (l *Log) fitSummaries() {
	if l.pool.exhausted() == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.segments[len(l.segments)-1]
	var needed int64
	for _, s := range slices.Clone(l.summaries) {
		if !s.ready {
			continue
		}
		room := l.roomFor(s)
		if s.total == 0 {
			unlocked(&l.mu, func() { s.total = s.size + encodedSize(s.records, room) })
		}
		rest := s.total - s.size
		if s.optional && (needed+rest > room || s.group.home == last) {
			l.drop(s.group)
			continue
		}
		needed += max(rest, 0) // the total of a summary that is too large is a lower bound
	}
	l.space.summarizing = needed
}

// roomFor returns how many bytes an exhausted log can spend on a summary. The mutex is held.
func (l *Log) roomFor(s *summary) int64 {
	leave := int64(largeLeaves)
	if oldest := l.segments[0]; s.group.home == oldest && oldest.holders == 1 {
		leave = freeingLeaves
	}
	return l.space.left - l.queued() - l.space.size/leave
}

// severity is how much a log lacks.
type severity uint8

const (
	lacksNothing severity = iota
	lacksSegment          // Stats.Ahead
	lacksSpare            // the log is exhausted
	lacksRoom             // Stats.Full
)

// review ends the accounts of a log that is no longer exhausted, and calls
// Options.Shortage after a change. Only the log's goroutine calls it.
func (l *Log) review() {
	if l.reported == lacksNothing && !l.isShort() {
		return
	}
	now := lacksNothing
	l.mu.Lock()
	if l.pool.exhausted() == nil {
		l.space.admitted = 0
		l.space.declined = false
	}
	if len(l.summaries) == 0 || l.pool.exhausted() == nil {
		l.space.summarizing = 0
	}
	switch {
	case l.full() != nil:
		now = lacksRoom
	case l.pool.exhausted() != nil:
		now = lacksSpare
	case l.isShort():
		now = lacksSegment
	}
	l.mu.Unlock()
	if now != l.reported {
		l.reported = now
		l.o.Shortage()
	}
}

package wal

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Options configures a log. Its callbacks may call any method of the log except
// Close.
type Options struct {
	// SegmentBytes is the size of each segment file. With 0, the first segment
	// has 512 KiB, and each further one twice as much, up to 64 MiB. Larger
	// segments need fewer summaries but more disk space. Existing segments of
	// another size are used until they are full.
	SegmentBytes int64
	// Existing requires the log to exist. If its files are missing, Open fails
	// instead of creating a new log.
	Existing bool
	// Truncate lets Open drop a corrupt end of the log even though it was
	// durable, and report that in Stats. It is for a log whose records no other
	// node has or relies on. Missing files and corruption before a valid frame
	// remain errors.
	Truncate bool
	// MaxRecord is the largest size of a record in bytes. 0 is 256 MiB. The log
	// fails when a larger one is appended. It does not apply to records that
	// are already in the log.
	MaxRecord int
	// Persisted is called by the log's goroutine when all batches of the group
	// up to seq are durable. The calls are in order, and one call may stand for
	// several batches.
	Persisted func(group uint64, seq machine.Seq)
	// Failed is called once, by the log's goroutine, when the log has failed:
	// nothing more will be durable, and Persisted is not called any more.
	Failed func(error)
	// Summarize requests a call of Replace for a group whose old records pin
	// segments. It runs in the log's goroutine and must not block. It is called
	// again if Replace does not follow.
	Summarize func(group uint64)
	// Shortage is called by the log's goroutine when a lack of space or of file
	// descriptors has begun or ended, or Stats.Full has. It must not block.
	Shortage func()
}

const (
	defaultSegmentBytes = 64 << 20
	leastSegmentBytes   = 2 * framesBegin
	mostSegmentBytes    = 1 << 30
	defaultMaxRecord    = 256 << 20
	mostMaxRecord       = 1 << 30
)

func (o *Options) complete() error {
	var wrong []error
	if o.SegmentBytes == 0 {
		o.SegmentBytes = defaultSegmentBytes
	}
	if o.SegmentBytes < leastSegmentBytes || o.SegmentBytes > mostSegmentBytes {
		wrong = append(wrong, fmt.Errorf("wal: Options.SegmentBytes is %d, expected 0 or %d to %d", o.SegmentBytes, leastSegmentBytes, mostSegmentBytes))
	}
	if o.MaxRecord == 0 {
		o.MaxRecord = defaultMaxRecord
	}
	if o.MaxRecord < 0 || o.MaxRecord > mostMaxRecord {
		wrong = append(wrong, fmt.Errorf("wal: Options.MaxRecord is %d, expected 0 to %d", o.MaxRecord, mostMaxRecord))
	}
	if o.Persisted == nil {
		o.Persisted = func(uint64, machine.Seq) {}
	}
	if o.Failed == nil {
		o.Failed = func(error) {}
	}
	if o.Summarize == nil {
		o.Summarize = func(uint64) {}
	}
	if o.Shortage == nil {
		o.Shortage = func() {}
	}
	return errors.Join(wrong...)
}

// Log is a write-ahead log shared by several groups. It is safe for concurrent
// use.
type Log struct {
	rt     *sched.Scheduler
	o      Options
	growth growth
	salt   uint32
	pool   *pool
	done   chan struct{} // closed when the log's goroutine has ended

	durable atomic.Uint64 // see Position
	// waiting is the shortage that blocks the log's goroutine, or nil.
	waiting atomic.Pointer[error]

	mu     sync.Mutex
	wake   sched.Cond // of the log's goroutine
	idle   bool       // the log's goroutine waits for wake
	closed bool
	err    error
	groups map[uint64]*group
	// frames are to be written, the oldest first. The last one fills.
	frames []*frame
	free   []*frame // for later, at most two: one fills while the other is written
	// segments are those in use, the oldest first. The last one is written.
	segments []*segment
	space    space
	stats    Stats
	writing  time.Time // when the current write began, or zero
	// advanced and short trigger summaries. advanced means that the log has
	// moved to another segment, and short that there is news of a shortage.
	advanced, short bool
	// overtaken triggers them too: the summary of a group that is overtaken has ended.
	overtaken bool
	partBytes int // the constant, except in tests

	// Only the log's goroutine uses these.
	end, synced position
	summaries   []*summary
	pacer       pacer
	traffic     traffic
	reported    severity
	slot        int    // has the newest copy of a frame
	scratch     []byte // the contents of that slot
	staged      []byte // the frames before end that are not written in place yet
	pages       []byte // the buffer of writeStage
}

// group is what the log knows about a group. It is guarded by the log's mutex.
type group struct {
	id uint64
	// home is the segment in which the records that count begin, or nil if none
	// is written yet.
	home  *segment
	begun bool // a record is in a frame or written
	// summary is the size of the last summary, and pending counts the summaries
	// that are not durable yet.
	summary int64
	pending int
	// summarizedAt is Stats.Bytes when the last summary was begun, or 0 if none
	// was since Open.
	summarizedAt uint64
	// overtaken means that the log has moved to another segment during a summary, when
	// it could request none.
	overtaken bool
	// askedIn is the last segment in which an exhausted log has requested a summary.
	askedIn uint32
	// recovered locates the records, until the first Append.
	recovered *recovered
}

// Stats holds the statistics of a log since it was opened.
type Stats struct {
	// Records counts the appended records, Frames the frames that held them,
	// and Bytes their total size. Syncs counts one sync per frame, plus extra
	// ones for frames without a copy and for segment changes.
	Records, Frames, Syncs, Bytes uint64
	// FrameTimes is how long it took to write and sync each frame.
	FrameTimes Histogram
	// Segments is the number of files in use.
	Segments int
	// Writing is how long the current write and sync have been running. A disk
	// that hangs shows here.
	Writing time.Duration
	// Ahead is the error from allocating the next segment, such as a full disk.
	// A lack of space or of file descriptors is reported until it has ended, even
	// if the log can recycle a segment. After any other error, the log fails when
	// the current segment is full, unless another attempt succeeds.
	Ahead error
	// Full is the lack of space or of file descriptors for which the log has only
	// its reserve left: half of the current segment. New commands should then be
	// refused. If the reserve runs out too, writes wait until the shortage ends.
	Full error
	// Recovery describes the frames that Open restored from their copies or
	// dropped, or is "". Corrupt reports that one of them is known to have been
	// durable, so the disk is at fault and not a crash. Truncated reports that
	// durable frames are lost: see Options.Truncate.
	Recovery           string
	Corrupt, Truncated bool
}

// Stats returns the log's statistics.
func (l *Log) Stats() Stats {
	ahead := l.pool.problem()
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.stats
	s.Segments, s.Ahead = len(l.segments), ahead
	s.Full = l.full()
	if s.Ahead == nil {
		s.Ahead = s.Full // a write can lack space although the next segment is ready
	}
	if !l.writing.IsZero() {
		s.Writing = l.rt.Since(l.writing)
	}
	return s
}

// Position returns how far the log is durable. It grows with each batch, and
// decreases across a restart only if durable records were lost, or the last batch
// was empty.
func (l *Log) Position() uint64 { return l.durable.Load() }

// Groups returns the groups that have appended and were not removed, in
// ascending order.
func (l *Log) Groups() []uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	ids := make([]uint64, 0, len(l.groups))
	for id := range l.groups {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

// Append appends a batch of records for a group. It encodes the records before
// it returns, and does not wait for the disk: Options.Persisted reports when
// the batch is durable. A crash may keep any prefix of the records that are not
// yet durable. Append does nothing after the log has failed or was closed.
func (l *Log) Append(id uint64, seq machine.Seq, records []machine.Record) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil || l.closed {
		return
	}
	g := l.group(id)
	g.recovered = nil
	f := l.filling()
	for _, r := range records {
		l.first(g)
		f = l.filling()
		start := len(f.buf)
		f.buf = beginEntry(f.buf, kindRecord, id)
		f.buf = r.AppendTo(f.buf)
		if !l.accept(g, f, start) {
			return
		}
	}
	l.stats.Records += uint64(len(records))
	f.acknowledge(id, seq)
	l.signal()
}

// accept ends the entry that begins at start, or removes it and fails the log
// if it is too large.
func (l *Log) accept(g *group, f *frame, start int) bool {
	if size := len(f.buf) - start - entryHeader; size > l.o.MaxRecord {
		f.buf = f.buf[:start]
		l.err = &TooLargeError{g.id, size, l.o.MaxRecord}
		l.signal()
		return false
	}
	endEntry(f.buf, start)
	return true
}

// first records that the records of g begin here, if it has none.
func (l *Log) first(g *group) {
	if g.begun {
		return
	}
	g.begun = true
	f := l.filling()
	start := len(f.buf)
	f.buf = beginEntry(f.buf, kindFirst, g.id)
	endEntry(f.buf, start)
	f.begins = append(f.begins, g)
}

// Remove removes a group with everything that it has appended. The group can
// start again afterwards.
func (l *Log) Remove(id uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.groups[id]
	if l.err != nil || l.closed || g == nil {
		return
	}
	delete(l.groups, id)
	l.mark(kindRemove, g, nil)
}

// mark appends an entry that changes which records of g count.
func (l *Log) mark(k kind, g *group, s *summary) {
	l.first(g)
	f := l.filling()
	start := len(f.buf)
	f.buf = beginEntry(f.buf, k, g.id)
	endEntry(f.buf, start)
	f.changes = append(f.changes, change{g, s})
	l.signal()
}

func (l *Log) group(id uint64) *group {
	g := l.groups[id]
	if g == nil {
		g = &group{id: id}
		l.groups[id] = g
		l.trackSummaries(g)
	}
	return g
}

// signal wakes the log's goroutine if it waits.
func (l *Log) signal() {
	if l.idle {
		l.idle = false
		l.wake.Signal()
	}
}

// fail makes the log's goroutine end and report err.
func (l *Log) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err == nil {
		l.err = err
	}
	l.signal()
}

// Close waits until all appended records are durable, and closes the log. It
// returns the log's failure, if any. It blocks for as long as the disk stalls,
// but fails instead of waiting for space or a file descriptor.
func (l *Log) Close() error {
	l.mu.Lock()
	l.closed = true
	l.signal()
	l.mu.Unlock()
	<-sched.Wait(l.rt, l.done)
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.err
}

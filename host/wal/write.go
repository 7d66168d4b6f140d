package wal

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

const (
	// frameFull is the size at which a frame takes no more records.
	frameFull = 4 << 20
	// reusedFrame is the largest buffer that is kept for another frame. A full frame
	// carries as many bytes of a summary again, and its buffer has grown beyond both.
	reusedFrame = 3 * frameFull
	// partBytes is how many bytes of a summary go into one frame on a fast disk:
	// enough to need few syncs, but not so many that appends wait long for them.
	partBytes = 64 << 10
	// fewSegments is the number of segments up to which no summary is
	// requested.
	fewSegments = 3
)

// frame is a frame that fills or is being written. buf begins with room for its
// header.
type frame struct {
	buf     []byte
	acks    []ack
	begins  []*group   // have their first records here
	changes []change   // in the order of the calls
	ends    []*summary // are complete with this frame
}

// ack reports that a batch is durable with the frame.
type ack struct {
	group uint64
	seq   machine.Seq
}

// change is a call of Replace, or of Remove if summary is nil.
type change struct {
	group   *group
	summary *summary
}

func newFrame() *frame { return &frame{buf: make([]byte, frameHeader, 4<<10)} }

func (f *frame) reset() {
	clear(f.begins)
	clear(f.changes)
	clear(f.ends)
	f.buf, f.acks, f.begins, f.changes, f.ends = f.buf[:frameHeader], f.acks[:0], f.begins[:0], f.changes[:0], f.ends[:0]
}

func (f *frame) acknowledge(group uint64, seq machine.Seq) {
	if n := len(f.acks); n > 0 && f.acks[n-1].group == group {
		f.acks[n-1].seq = seq
		return
	}
	f.acks = append(f.acks, ack{group, seq})
}

// filling returns the frame that fills.
func (l *Log) filling() *frame {
	if n := len(l.frames); n > 0 && len(l.frames[n-1].buf) < frameFull {
		return l.frames[n-1]
	}
	var f *frame
	if n := len(l.free); n > 0 {
		f, l.free = l.free[n-1], l.free[:n-1]
	} else {
		f = newFrame()
	}
	l.frames = append(l.frames, f)
	return f
}

// run is the log's goroutine.
func (l *Log) run() {
	defer close(l.done)
	for {
		l.summarize()
		l.review()
		f, err := l.next()
		if errors.Is(err, errLookAgain) {
			continue
		}
		if err == nil && f != nil {
			err = l.writeWithParts(f)
		}
		if err != nil {
			l.fail(err)
			l.pool.close()
			l.closeFiles()
			l.o.Failed(err)
			return
		}
		if f == nil {
			break
		}
		for _, a := range f.acks {
			l.durable.Store(uint64(l.synced))
			l.o.Persisted(a.group, a.seq)
		}
		l.finish(f)
		l.release()
	}
	if err := l.protect(); err != nil {
		l.fail(err)
	}
	l.pool.close()
	l.closeFiles()
}

// protect marks the whole log as durable, so that Open does not take corruption
// of the last frame for a torn write.
func (l *Log) protect() error {
	s := l.segments[len(l.segments)-1]
	if err := l.unstage(s); err != nil {
		return err
	}
	return l.writeMark(s, l.progress())
}

// errLookAgain means that there is nothing to write, but that segments are
// short: the next one could not be prepared.
var errLookAgain = errors.New("segments are short")

// awaitWork waits until the log's goroutine has something to do. The mutex is held.
func (l *Log) awaitWork() {
	for len(l.frames) == 0 && l.err == nil && !l.closed && !l.short {
		if l.writable() == nil {
			l.sleep()
			continue
		}
		delay := l.pacer.delay(l.rt.Now())
		if delay <= 0 || l.urgent() {
			return
		}
		timer := l.rt.AfterFunc(delay, func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.signal()
		})
		l.sleep()
		timer.Stop()
	}
}

// sleep waits for a call of signal.
func (l *Log) sleep() {
	l.idle = true
	l.wake.Wait(l.rt)
}

// next waits for something to write. It returns nil when the log is closed and
// everything is written.
func (l *Log) next() (*frame, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.awaitWork()
	// Other groups that are ready to append run first, and share the sync.
	unlocked(&l.mu, l.rt.Yield)
	if l.err != nil {
		return nil, l.err
	}
	if len(l.frames) == 0 && l.writable() == nil {
		if l.closed {
			return nil, nil
		}
		return nil, errLookAgain
	}
	if len(l.frames) == 0 {
		l.filling()
	}
	f := l.frames[0]
	n := copy(l.frames, l.frames[1:])
	l.frames[n] = nil
	l.frames = l.frames[:n]
	l.space.writing = int64(len(f.buf))
	for _, c := range f.changes {
		l.drop(c.group)
		if c.summary != nil {
			l.summaries = append(l.summaries, c.summary)
		}
	}
	l.writing = l.rt.Now()
	return f, nil
}

// write writes f at the end of the log and syncs it. When it returns, evidence
// of f is durable apart from f: a copy, or else a mark.
func (l *Log) write(f *frame) error {
	size := aligned(int64(len(f.buf)))
	s := l.segments[len(l.segments)-1]
	if l.end.offset()+size > s.size && l.end.offset() > framesBegin || s.legacy() && l.pool.isReady() {
		next, err := l.advance(s)
		if err != nil {
			return fmt.Errorf("wal: the log needs a further file: %w", err)
		}
		s = next
	}
	f.buf = seal(f.buf, l.salt, l.end, l.synced)
	l.traffic.count(len(f.buf))
	if err := l.zeroAhead(s, l.end.offset()+size); err != nil {
		return err
	}
	var err error
	protected := l.fitsStage(s, size)
	if protected {
		err = l.stage(s, f.buf)
	} else {
		protected, err = l.place(s, f)
	}
	if err != nil {
		return err
	}
	l.end += position(size)
	l.synced = l.end
	if l.end.offset() > s.size { // a frame that is larger than a segment
		l.mu.Lock() // for Replay
		s.size = l.end.offset()
		l.mu.Unlock()
	}
	if !protected {
		l.traffic.marked += size
		return l.markFrame(s)
	}
	return nil
}

// place makes the staged frames and f durable in place. It reports false if f
// still needs a mark.
func (l *Log) place(s *segment, f *frame) (protected bool, err error) {
	if err := l.writeInPlace(s, f.buf); err != nil {
		return false, err
	}
	// Nothing depends on a frame that has only parts of an unfinished summary.
	// But its copy is the evidence of the frames that leave the stage.
	protected = len(f.acks)+len(f.changes)+len(f.ends)+len(l.staged) == 0
	if !protected {
		if protected, err = l.writeCopy(s, f.buf); err != nil {
			return false, err
		}
	}
	l.staged = l.staged[:0]
	return protected, s.sync()
}

// advance continues the log in the segment after s. It marks that in both first:
// in s, so that the loss of the newest segments is detected, and in the next one
// for the loss of the older ones. Frames may not bring a mark for a long time.
func (l *Log) advance(s *segment) (*segment, error) {
	if err := l.unstage(s); err != nil {
		return nil, err
	}
	// Taking a segment makes the pool prepare another, so it must know the load first.
	l.pool.loaded.Store(l.traffic.endSegment(l.end.offset()))
	next, err := l.awaitSegment()
	if err != nil {
		return nil, err
	}
	l.bePatient(next)
	if next.legacy() {
		err = next.format(l.salt, next.size)
	}
	l.mu.Lock()
	l.advanced = true
	l.segments = append(l.segments, next) // even after an error, to be closed
	l.end = at(next.number, framesBegin)
	l.measure()
	l.mu.Unlock()
	if err != nil {
		return nil, err
	}
	if err := l.writeMark(s, l.progress()); err != nil {
		return nil, err
	}
	return next, l.writeMark(next, l.progress())
}

// summarize requests summaries after the log has moved to another segment. For a
// group whose summary is in progress then, it does so when that has ended. It picks
// the groups whose records start so far back that the log is more than twice the
// size of all summaries. So a summary follows at least as many bytes of records,
// and the amortized cost per record is constant. On a full disk it picks the groups
// that pin the oldest segment, which can then be recycled. It picks each once in a
// segment, because a summary that did not fit will not fit later, unless the state
// shrinks: see Reclaimable.
func (l *Log) summarize() {
	l.mu.Lock()
	if !l.advanced && !l.short && !l.overtaken {
		l.mu.Unlock()
		return
	}
	short := l.short && l.pool.problem() != nil && !l.pool.isReady()
	if l.short && len(l.frames) == 0 {
		l.space.admitted = 0 // not everything that is admitted is appended
	}
	advanced := l.advanced
	l.advanced, l.short = false, false
	l.overtaken = false
	var asked []uint64
	last := l.segments[len(l.segments)-1]
	keep := fewSegments + l.summarySegments()
	// Frames may leave most of a small segment unused. By the count of segments
	// alone, a summary could then cause the next one.
	least := leastSpacing * uint64(l.summaryBytes())
	for _, g := range l.groups {
		moved := advanced || g.overtaken
		g.overtaken = moved && g.pending > 0
		if g.home == nil || g.pending > 0 {
			continue
		}
		if !moved && (!short || g.askedIn == last.number) {
			continue
		}
		recent := g.summarizedAt > 0 && l.stats.Bytes-g.summarizedAt < least
		due := l.behind(g.home) >= keep && !recent
		if due || short && l.isOldest(g.home) && g.home != last {
			asked = append(asked, g.id)
			if short {
				g.askedIn = last.number
			}
		}
	}
	l.mu.Unlock()
	slices.Sort(asked)
	for _, id := range asked {
		l.o.Summarize(id)
	}
}

// runShort is called by the pool when it cannot prepare a segment, or can again.
func (l *Log) runShort() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.short = true
	l.signal()
}

// finish records what is durable with f.
func (l *Log) finish(f *frame) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.segments[len(l.segments)-1]
	for _, g := range f.begins {
		l.settle(g, s)
	}
	for _, c := range f.changes {
		if c.summary != nil {
			c.summary.home, c.group.summarizedAt = s, l.stats.Bytes
		} else {
			l.settle(c.group, nil)
		}
	}
	for _, e := range f.ends {
		l.overtaken = l.overtaken || e.group.overtaken
		e.group.pending--
		e.group.summary = e.size
		l.settle(e.group, e.home)
	}
	l.measure()
	l.space.writing = 0
	l.space.admitted = max(l.space.admitted-int64(len(f.buf)), 0)
	l.stats.Frames++
	l.stats.Syncs++
	l.stats.Bytes += uint64(len(f.buf))
	l.stats.FrameTimes.add(l.rt.Now().Sub(l.writing))
	l.writing = time.Time{}
	if cap(f.buf) <= reusedFrame && len(l.free) < 2 {
		f.reset()
		l.free = append(l.free, f)
	}
}

// release gives up the segments that are no longer needed, after a mark has
// made durable that they are not.
func (l *Log) release() {
	n := 0
	for n < len(l.segments)-1 && l.segments[n].holders == 0 {
		n++
	}
	if n == 0 {
		return
	}
	m := l.progress()
	m.oldest = l.segments[n].number
	l.mu.Lock()
	l.writing = l.rt.Now()
	l.mu.Unlock()
	if err := l.writeMark(l.segments[len(l.segments)-1], m); err != nil {
		l.fail(err)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.segments[:n] {
		l.pool.release(s)
	}
	l.segments, l.writing = l.segments[n:], time.Time{}
}

// settle moves the home of g.
func (l *Log) settle(g *group, home *segment) {
	if g.home != nil {
		g.home.holders--
	}
	if home != nil {
		home.holders++
	}
	g.home = home
}

func (l *Log) closeFiles() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.segments {
		_ = s.file.Close() // everything that counts is synced
	}
}

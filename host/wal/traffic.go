package wal

import (
	"slices"
	"time"
)

// Under load, the disk's bandwidth limits the log, unless its syncs are slow. The log
// then avoids two kinds of writes that only make syncs faster or fewer: the copies of
// large frames, and the zeros in new segments.
const (
	// alwaysCopied is the size up to which a frame gets a copy under any load. A mark
	// would save few bytes, because it takes a page too.
	alwaysCopied = 16 << 10
	// copyRate is how many bytes per second the copies of larger frames may take. So a
	// large frame that comes alone still needs only one sync.
	copyRate = 2 << 20
	// spareRate is how many bytes per second a disk is assumed to have for copies: half
	// of a small cloud volume. A frame gets a copy under any load if that takes less
	// time than a mark: up to 60 KB if a sync takes 1 ms.
	spareRate = 60_000_000
	// timedMarks is how many marks are timed. The fastest counts, because the others may
	// have waited for bandwidth, and copies would make that worse.
	timedMarks = 8
	// maxPreferred is how many copies in a row may replace marks. The mark after them
	// finds out whether syncs have become faster.
	maxPreferred = 64
	// calmBytes is how many bytes of small frames in a row end a load. A load has some
	// small frames too.
	calmBytes = 8 * alwaysCopied
)

// traffic decides which writes the log can afford. It is deterministic: methods take the
// time as an argument.
type traffic struct {
	alwaysCopied int // the constant, except in tests
	// nextCopy is the earliest time for the next copy of a large frame.
	nextCopy time.Time
	// markTimes has the durations of the last marks, the newest last.
	markTimes [timedMarks]time.Duration
	// preferred counts the copies since the last mark that have exceeded copyRate.
	preferred int
	// marked counts the bytes of the frames in the current segment that got a mark
	// instead of a copy.
	marked int64
	// small counts the bytes of the frames since the last large one.
	small int64
}

// count records a frame of this size.
func (t *traffic) count(size int) {
	if size > t.alwaysCopied {
		t.small = 0
		return
	}
	t.small += int64(size)
}

// isCalm reports whether only small frames have come for a while.
func (t *traffic) isCalm() bool { return t.small >= calmBytes }

// affordsCopy reports whether a frame of this size may get a copy.
func (t *traffic) affordsCopy(now time.Time, size int) bool {
	if size <= t.alwaysCopied || !now.Before(t.nextCopy) {
		return true
	}
	copyTime := time.Duration(size) * time.Second / spareRate
	return copyTime < slices.Min(t.markTimes[:]) && t.preferred < maxPreferred
}

// copied records that a frame of this size has got a copy.
func (t *traffic) copied(now time.Time, size int) {
	if size <= t.alwaysCopied {
		return
	}
	if now.Before(t.nextCopy) {
		t.preferred++
	}
	t.nextCopy = now.Add(time.Duration(size) * time.Second / copyRate)
}

// timeMark records how long it took to write and sync the mark of a frame.
func (t *traffic) timeMark(took time.Duration) {
	copy(t.markTimes[:], t.markTimes[1:])
	t.markTimes[timedMarks-1] = took
	t.preferred = 0
}

// endSegment reports whether a segment with this many bytes of frames was written under
// load, and begins the count for the next one.
func (t *traffic) endSegment(bytes int64) (loaded bool) {
	loaded = 2*t.marked > bytes
	t.marked = 0
	return loaded
}

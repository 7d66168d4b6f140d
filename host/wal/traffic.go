package wal

import "time"

// Under load, the disk's bandwidth limits the log, and not the time of a sync. The log
// then avoids two kinds of writes that only make syncs faster or fewer: the copies of
// large frames, and the zeros in new segments.
const (
	// alwaysCopied is the size up to which a frame gets a copy under any load. A mark
	// would save few bytes, because it takes a page too.
	alwaysCopied = 16 << 10
	// copyRate is how many bytes per second the copies of larger frames may take. So a
	// large frame that comes alone still needs only one sync.
	copyRate = 2 << 20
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
	return size <= t.alwaysCopied || !now.Before(t.nextCopy)
}

// copied records that a frame of this size has got a copy.
func (t *traffic) copied(now time.Time, size int) {
	if size > t.alwaysCopied {
		t.nextCopy = now.Add(time.Duration(size) * time.Second / copyRate)
	}
}

// endSegment reports whether a segment with this many bytes of frames was written under
// load, and begins the count for the next one.
func (t *traffic) endSegment(bytes int64) (loaded bool) {
	loaded = 2*t.marked > bytes
	t.marked = 0
	return loaded
}

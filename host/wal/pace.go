package wal

import "time"

const (
	// partTime is how long the parts in one frame may delay appends.
	partTime = 5 * time.Millisecond
	// Parts take 1/partShare of the bytes of appends even if that takes longer
	// than partTime. Without appends, a frame of parts takes that share of the
	// time since the last one.
	partShare = 8
	// maxGrowth bounds the parts in a frame as a multiple of the previous frame,
	// because a small frame predicts little about a large one.
	maxGrowth = 4
	// maxQuiet is the longest pause in the appends that a summary waits for.
	maxQuiet = time.Second
	// maxDeferred is how many bytes of appends may overtake the summaries. It
	// bounds the disk space that pacing costs.
	maxDeferred = 16 << 20
)

// pacer sizes the parts of summaries by the speed of the disk. The replicas of a
// group summarize at about the same time, so a part that takes long stalls all
// of them. It is deterministic: methods take the time as an argument.
type pacer struct {
	// bytes and took describe the last frame.
	bytes int
	took  time.Duration
	// appended is when the last frame with appends was durable.
	appended time.Time
	// debt is by how many bytes parts have exceeded their quota: a record is not
	// divided.
	debt int
	// deferred counts the bytes of appends since no summary was unfinished.
	deferred int64
}

// delay returns how long a frame without appends must wait. On a slow disk, its
// sync would hold up the next append of a caller that has just been acknowledged.
func (p *pacer) delay(now time.Time) time.Duration {
	if p.took <= partTime {
		return 0
	}
	return p.appended.Add(min(partShare*p.took, maxQuiet)).Sub(now)
}

// quota returns how many bytes of parts to add to a frame with this many bytes
// of appends. It is positive if there are none.
func (p *pacer) quota(now time.Time, appends int) int {
	if appends == 0 {
		return max(p.bytesIn(max(now.Sub(p.appended)/partShare, partTime)), 1)
	}
	least := appends / partShare
	if p.deferred > maxDeferred {
		least = appends
	}
	return max(p.bytesIn(partTime), least) - p.debt
}

// bytesIn estimates how many bytes the disk syncs in d.
func (p *pacer) bytesIn(d time.Duration) int {
	return int(float64(p.bytes) * min(float64(d)/float64(max(p.took, 1)), maxGrowth))
}

// record takes the bytes of a frame that was written from begun until now.
func (p *pacer) record(begun, now time.Time, appends, parts int) {
	p.debt = max(parts-p.quota(begun, appends), 0)
	p.deferred += int64(appends)
	p.bytes, p.took = frameHeader+appends+parts, now.Sub(begun)
	if appends > 0 {
		p.appended = now
	}
}

// rest records that all summaries are written.
func (p *pacer) rest() { p.debt, p.deferred = 0, 0 }

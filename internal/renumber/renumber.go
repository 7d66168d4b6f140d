// Package renumber decides, for Tenet's own services, where revisions and
// fencing tokens continue after a cluster was restored from a backup or
// recovered from a minority.
package renumber

import "time"

// margin is how far a wall clock may be wrong, in microseconds.
const margin = uint64(24 * time.Hour / time.Microsecond)

// After returns the number at which a sequence continues whose last known number
// is last.
//
// The lost cluster has issued an unknown number of further ones, and so may have
// an earlier cluster that was restored from the same backup. So the sequence
// skips to the wall clock in microseconds, which grows faster than any of them.
// If the sequence is ahead of the clock, it skips a fixed distance.
func After(last uint64, now time.Time) uint64 {
	if floor := uint64(min(max(now.UnixMicro(), 0), 1<<61)) + margin; floor > last {
		return floor
	}
	return last + margin
}

package applier

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	// MinBacklog is the smallest limit of a backlog, in bytes.
	MinBacklog = 1 << 20
	// queuedOverhead is the memory of a queued entry besides its data.
	queuedOverhead = 128
	// uncountedLag is the lag up to which entries are not counted, which keeps a
	// pass over them off the fast path.
	uncountedLag = 100 * time.Millisecond
)

// backlog accounts for the work that waits for the application. It is
// deterministic: methods take the time as an argument.
type backlog struct {
	bytes, limit int64
	// oldest is when the work in progress was added, or zero if there is none.
	oldest time.Time
	// snapshots counts the snapshots that were added.
	snapshots uint64
}

// backlogItem is what a backlog has recorded about one piece of work.
type backlogItem struct {
	added     time.Time
	bytes     int64
	snapshots uint64
}

// newBacklog derives the limit from Config.SnapshotBytes: the leader has
// probably replaced that much of its log by a snapshot, which is the faster way
// to catch up.
func newBacklog(rt *sched.Scheduler, snapshotBytes int64) backlog {
	return backlog{limit: max(2*min(snapshotBytes, 1<<60), int64(rt.Scale(MinBacklog)))}
}

// add records committed entries, or a snapshot if entries is nil.
func (b *backlog) add(now time.Time, entries replog.Committed) backlogItem {
	item := backlogItem{added: now}
	if b.oldest.IsZero() {
		b.oldest = now
	}
	if entries == nil {
		b.snapshots++
	} else if b.lag(now) > uncountedLag {
		item.bytes = memoryOf(entries)
	}
	b.bytes += item.bytes
	item.snapshots = b.snapshots
	return item
}

func memoryOf(entries replog.Committed) (bytes int64) {
	for e := range entries.Committed() {
		bytes += int64(len(e.Data)) + queuedOverhead
	}
	return bytes
}

// begin records that an item is in progress. It returns false if a later
// snapshot makes the item unnecessary.
func (b *backlog) begin(item backlogItem) bool {
	b.oldest = item.added
	b.bytes -= item.bytes
	return item.snapshots == b.snapshots
}

// idle records that all work is done.
func (b *backlog) idle() { b.oldest = time.Time{} }

// full reports whether the node should accept no more entries.
func (b *backlog) full() bool { return b.bytes > b.limit }

// lag returns the age of the oldest work that is not done.
func (b *backlog) lag(now time.Time) time.Duration {
	if b.oldest.IsZero() {
		return 0
	}
	return now.Sub(b.oldest)
}

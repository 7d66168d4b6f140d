package bare

import (
	"context"
	"path"
	"slices"
	"time"
)

// segments returns the names of the log's segments, in order.
func (n *node) segments() []string {
	_, names := list(n.Folder, logDir)
	return slices.DeleteFunc(names, func(name string) bool { return path.Ext(name) != ".wal" })
}

// grow writes a record, and leaves the log time for its summaries.
func (n *node) grow(bytes int) {
	n.do(2*moment, func(ctx context.Context) error { return n.first().write(ctx, bytes) })
	n.c.w.Sleep(n.summaryTime + 20*n.c.w.Duration("sync") + 5*n.c.w.Duration("lag"))
}

// checkOldSegments demands that no idle, closed, unopened or destroyed group pins a
// segment. The log may grow to twice the size of its summaries first.
func (n *node) checkOldSegments() {
	size, old := n.c.w.Int("segment-bytes"), n.segments()
	live := int(n.Machine.Disk.Used())
	for _, id := range n.stored.ids() {
		if s := n.stored.groups[id]; s.doomed && !s.destroyed && !n.host.Destroyed(id) {
			n.do(moment, func(ctx context.Context) error { return n.destroy(ctx, id) }) // a failed call must be repeated
		}
		if g := n.groups[id]; g != nil {
			g.post(g.compact)
			live += maxExtra * pieceBytes
		}
	}
	for written := 0; slices.Contains(old, n.segments()[0]); written += size {
		n.demand(written < 10*size+2*live, bounded, "the segment %s is still there after %d more bytes", n.segments()[0], written)
		n.grow(size)
	}
}

// checkSmallLog leaves one group with a tiny state, whose log has exact bounds.
func (n *node) checkSmallLog() {
	g, size := n.first(), n.c.w.Int("segment-bytes")
	earlierTime := n.summaryTime
	n.summaryTime = time.Microsecond
	// A summary that has begun still takes the earlier time, and grow would not wait for it.
	n.c.w.Sleep(earlierTime)
	for _, id := range n.stored.ids()[1:] {
		n.do(2*moment, func(ctx context.Context) error { return n.destroy(ctx, id) })
	}
	g.post(g.compact)
	n.checkOldSegments()
	n.c.w.Sleep(2 * moment)
	for range 8 {
		n.grow(size)
		bound := 4
		if n.c.oneIn(3) {
			g.post(g.compact)
			bound = 2
		}
		n.c.w.Sleep(moment / 2)
		n.demand(n.host.Log().Segments <= bound, bounded, "the log has %d segments, expected at most %d", n.host.Log().Segments, bound)
	}
	if n.c.oneIn(2) {
		n.checkFullDisk(size)
	}
}

// checkFullDisk demands that a log which cannot create files recycles its segments,
// and that one which cannot do that either reports it, for as long as that lasts.
func (n *node) checkFullDisk(size int) {
	n.failing = []string{"create in " + logDir}
	for range 30 {
		n.grow(size/4 - 200)
	}
	n.failing = append(n.failing, "rename in "+logDir)
	for n.host.Log().Ahead == nil { // or else the log stalls
		n.grow(size/4 - 200)
	}
	n.failing = nil
	n.c.w.Sleep(idleTimeout)
}

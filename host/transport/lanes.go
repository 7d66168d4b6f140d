package transport

import (
	"bytes"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// All groups of a node share its connection to a peer, and a large message of one
// must not stall the others. So a message that exceeds the connection's window
// waits in a lane, with the later messages of its group behind it, unless they are
// [unordered]. The lanes take turns to move a fragment to the end of the queue.

// multiplexer is a Handler whose channels need no common order.
type multiplexer interface {
	// Lane returns the same ID for channels whose messages must stay in order. It
	// returns false if no message may overtake those of the channel.
	Lane(channel uint64) (id uint64, ok bool)
}

// unordered is a message that need not stay behind the earlier ones of its lane.
type unordered interface {
	// MayOvertake gets the value that the transport was given, like [private.Retried].
	MayOvertake(_ private.Key, sent any) bool
}

func mayOvertake(m machine.Data) bool {
	u, ok := m.(unordered)
	return ok && u.MayOvertake(private.Key{}, m)
}

// Unordered messages must not starve the large ones that they overtake. Each of their bytes
// adds creditPerByte to the lane's credit, which its turns use up. At maxCredit, they wait in
// the lane like any other. So over time they get at most a quarter of the group's bytes.
const (
	creditPerByte = 3
	maxCredit     = 128 << 10
)

// maxLanes is how many lanes take turns, and so how many incomplete messages a
// receiver holds. Further lanes wait until one of these has completed a message.
const maxLanes = 8

// lane holds messages that those of other lanes may overtake.
type lane struct {
	id       uint64
	messages []batch // not empty, with one frame each
	moved    int     // bytes of the first payload that have left the lane
	credit   int     // bytes that it is owed for being overtaken
}

// lanes is the part of a queue that belongs to its current connection. It is zero
// unless both ends support fragments.
type lanes struct {
	multiplexer multiplexer
	window      *window
	waiting     []*lane // the first has the next turn
}

// openLanes enables lanes for one connection, until end is called.
func (q *queue) openLanes(m multiplexer, w *window) (end func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.lanes = lanes{multiplexer: m, window: w}
	return q.closeLanes
}

// closeLanes drops what the next connection could not reassemble.
func (q *queue) closeLanes() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, l := range q.lanes.waiting {
		q.size += l.moved
		q.drop(l.messages...)
	}
	q.lanes = lanes{}
	if slices.ContainsFunc(q.batches, func(b batch) bool { return b.fragmented }) {
		q.drop(q.batches...)
		q.batches = nil
	}
}

// divert moves the last frame of b, which has m and begins at start, to a lane if it
// must wait in one. It returns the batch that has the frame.
func (ls *lanes) divert(channel uint64, m machine.Data, b *batch, start int) *batch {
	if ls.multiplexer == nil {
		return b
	}
	id, ok := ls.multiplexer.Lane(channel)
	at := slices.IndexFunc(ls.waiting, func(l *lane) bool { return l.id == id })
	size := len(b.frames) - start
	if !ok || at < 0 && ls.window.holds(size) {
		return b
	}
	if at >= 0 && mayOvertake(m) && ls.window.holds(size) && ls.waiting[at].credit < maxCredit {
		ls.waiting[at].credit += creditPerByte * size
		return b
	}
	if at < 0 {
		at, ls.waiting = len(ls.waiting), append(ls.waiting, &lane{id: id})
	}
	l := ls.waiting[at]
	l.messages = append(l.messages, batch{frames: bytes.Clone(b.frames[start:])})
	b.frames = b.frames[:start]
	return &l.messages[len(l.messages)-1]
}

// takeTurn moves half a window from the first lane to the end of the queue.
func (q *queue) takeTurn() {
	ls := &q.lanes
	for len(ls.waiting) > 0 && !q.skipExpired(ls.waiting[0]) {
		ls.waiting = slices.Delete(ls.waiting, 0, 1)
	}
	if len(ls.waiting) == 0 {
		return
	}
	l, room := ls.waiting[0], min(ls.window.bytes()/2, maxFragment)
	l.credit = max(l.credit-room, 0)
	room -= q.move(l, room)
	for q.skipExpired(l) && len(l.messages[0].frames) <= room {
		room -= q.move(l, room)
	}
	ls.waiting = slices.Delete(ls.waiting, 0, 1)
	switch {
	case l.moved > 0:
		ls.waiting = slices.Insert(ls.waiting, min(len(ls.waiting), maxLanes-1), l)
	case len(l.messages) > 0:
		ls.waiting = append(ls.waiting, l)
	}
}

// move moves at most limit bytes of a lane's first message to the end of the
// queue, and returns how many.
func (q *queue) move(l *lane, limit int) int {
	from, to := &l.messages[0], q.open()
	rest, start := from.frames[headerSize+l.moved:], len(to.frames)
	n := min(len(rest), limit)
	last := n == len(rest)
	to.frames, to.fragmented = appendFragment(to.frames, l.id, last, rest[:n]), true
	q.size += len(to.frames) - start - n
	if !last {
		share := min(n, from.oversized)
		from.oversized -= share
		to.oversized += share
		l.moved += n
		return n
	}
	q.size -= headerSize
	to.oversized += from.oversized
	to.messages++
	to.retried = append(to.retried, from.retried...)
	*from = batch{}
	l.messages, l.moved = l.messages[1:], 0
	return n
}

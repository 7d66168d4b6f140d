package transport

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/machine"
)

// expiringFrame locates the frame of a deadline.Expiring in its batch.
type expiringFrame struct {
	start, end int
	at         time.Time
	channel    uint64
	instead    machine.Data
	key        retryKey
	oversized  bool
}

// unwrap returns the message in a deadline.Expiring, and its expiry. That is zero for
// any other message.
func unwrap(m machine.Data) (_ machine.Data, at time.Time, instead machine.Data) {
	if e, ok := m.(deadline.Expiring); ok {
		return e.Data, e.At, e.Instead
	}
	return m, time.Time{}, nil
}

// dropExpired removes or replaces the expired frames of a batch that is about to begin.
// The others can no longer expire.
func (q *queue) dropExpired(b *batch) {
	if len(b.expiring) == 0 {
		return
	}
	now := q.rt.Now()
	expired := slices.DeleteFunc(b.expiring, func(f expiringFrame) bool { return !deadline.Passed(f.at, now) })
	b.expiring = nil
	if len(expired) == 0 {
		return
	}

	var kept []byte
	next := 0
	for _, f := range expired {
		kept = append(kept, b.frames[next:f.start]...)
		next = f.end
		q.forget(b, f, now)
		if f.instead != nil {
			kept = appendFrame(kept, f.channel, f.instead)
			b.messages++
		}
	}
	kept = append(kept, b.frames[next:]...)
	q.size += len(kept) - len(b.frames)
	b.frames = kept
}

// forget accounts for an expired frame, except for its share of queue.size.
func (q *queue) forget(b *batch, f expiringFrame, now time.Time) {
	b.messages--
	q.dropped++
	if f.key.message != nil {
		// A copy may have a later expiry, and must not be taken for a duplicate.
		q.transit.remove(now, false, f.key)
		b.retried = slices.DeleteFunc(b.retried, func(k retryKey) bool { return k == f.key })
	}
	if f.oversized {
		b.oversized -= f.end - f.start
		q.oversized -= f.end - f.start
	}
}

func appendFrame(b []byte, channel uint64, m machine.Data) []byte {
	start := len(b)
	b = append(b, make([]byte, headerSize)...)
	b = m.AppendTo(binary.AppendUvarint(b, channel))
	seal(b[start:])
	return b
}

// skipExpired drops the expired messages at the head of a lane, and reports whether
// any message is left.
func (q *queue) skipExpired(l *lane) bool {
	for len(l.messages) > 0 {
		first := &l.messages[0]
		if l.moved > 0 || len(first.expiring) == 0 || !deadline.Passed(first.expiring[0].at, q.rt.Now()) {
			return true
		}
		q.dropExpired(first)
		if len(first.frames) == 0 {
			*first = batch{}
			l.messages = l.messages[1:]
		}
	}
	return false
}

package transport

import (
	"encoding/binary"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// frameSource is what a connection sends. next and written are called by one
// goroutine, in turn.
type frameSource interface {
	// next returns frames to write, or nil if there are none. In that case wake
	// gives a value when there are some.
	next() []byte
	wake() <-chan struct{}
	// written reports whether the frames that next last returned were sent.
	written(ok bool)
}

// source is a frameSource with a queue, which outlives its connections.
type source interface {
	frameSource
	// connected reports a new connection, before it calls next.
	connected()
	// discard drops everything that waits.
	discard()
	// close refuses everything that is added from now on.
	close()
	// counts returns the bytes that wait, and the messages sent and dropped.
	counts() (queued int, sent, dropped uint64)
}

// batch is frames that are written together.
type batch struct {
	frames    []byte
	messages  uint64
	retried   []retryKey
	oversized int // its share of queue.oversized
	// fragmented means that a frame is a fragment.
	fragmented bool
	// expiring has the frames that may yet be dropped, in order.
	expiring []expiringFrame
}

// batchSize is the size at which the next batch is begun. So queues grow without
// copying, and each write has a deadline that slow links can meet.
const batchSize = 64 << 10

// mostKept bounds the memory that a queue keeps for later. Under load, messages
// have some hundred KiB each, and there are two batches.
const mostKept = 4 << 20

// queue holds encoded messages. While one batch is written, the next is filled.
type queue struct {
	rt    *sched.Scheduler
	limit int // of size
	ready chan struct{}

	mu        sync.Mutex
	closed    bool
	sleeping  bool    // whether the writer waits for ready
	batches   []batch // not empty, the first is the oldest
	writing   batch
	lanes     lanes
	size      int // bytes of batches, writing and lanes
	oversized int // bytes of the message above the limit, if there is one
	spare     [][]byte
	kept      int // bytes of spare
	backlog   backlog
	transit   transit
	sent      uint64
	dropped   uint64
}

func newQueue(rt *sched.Scheduler, limit int) *queue {
	return &queue{rt: rt, limit: limit, ready: make(chan struct{}, 1)}
}

// add encodes a message behind the others.
func (q *queue) add(channel uint64, m machine.Data) (tooLong bool) {
	m, expiry, instead := unwrap(m)
	q.mu.Lock()
	defer q.mu.Unlock()
	key := retryKeyOf(channel, m)
	if q.closed || key.message != nil && q.transit.has(q.rt.Now(), key) {
		return false
	}
	if q.counted() >= q.limit {
		q.dropped++
		return false
	}
	last := q.open()
	start := len(last.frames)
	b := append(last.frames, make([]byte, headerSize)...) //nolint:gocritic // it takes the place of last.frames below, longer or as it was
	b = m.AppendTo(binary.AppendUvarint(b, channel))
	added := len(b) - start
	oversized := added > q.limit && q.oversized == 0
	if tooLong = added > headerSize+maxPayload; tooLong || !oversized && q.counted()+added > q.limit {
		last.frames = b[:start]
		q.dropped++
		return tooLong
	}
	seal(b[start:])
	last.frames = b
	last = q.lanes.divert(channel, m, last, start)
	last.messages++
	if !expiry.IsZero() {
		end := len(last.frames)
		last.expiring = append(last.expiring, expiringFrame{
			start: end - added, end: end, at: expiry, channel: channel, instead: instead, key: key, oversized: oversized,
		})
	}
	if key.message != nil {
		last.retried = append(last.retried, key)
		q.transit.add(q.rt.Now(), key)
	}
	q.rt.Observe(sched.SendQueue, q.counted())
	if oversized {
		q.oversized, last.oversized = added, added
	}
	q.size += added
	if q.sleeping {
		q.sleeping = false
		signal(q.ready)
	}
	return false
}

// counted returns the bytes that count toward the limit. One message above the
// limit does not: it would never fit into a busy queue, and would displace all
// responses for as long as it takes to send.
func (q *queue) counted() int { return q.size - q.oversized }

// open returns the batch to which messages are added.
func (q *queue) open() *batch {
	if n := len(q.batches); n > 0 && len(q.batches[n-1].frames) < batchSize {
		return &q.batches[n-1]
	}
	var b batch
	if n := len(q.spare); n > 0 {
		b.frames, q.spare = q.spare[n-1][:0], q.spare[:n-1]
		q.kept -= cap(b.frames)
	} else if len(q.batches) > 0 {
		// The queue is under load. The last message may go beyond batchSize.
		b.frames = make([]byte, 0, batchSize+batchSize/4)
	}
	q.batches = append(q.batches, b)
	return &q.batches[len(q.batches)-1]
}

func (q *queue) next() []byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	for {
		q.takeTurn()
		if len(q.batches) == 0 || len(q.batches[0].frames) == 0 {
			q.sleeping = true
			return nil
		}
		q.writing = q.batches[0]
		n := copy(q.batches, q.batches[1:])
		q.batches[n] = batch{}
		q.batches = q.batches[:n]
		q.dropExpired(&q.writing)
		if len(q.writing.frames) > 0 {
			return q.writing.frames
		}
	}
}

func (q *queue) wake() <-chan struct{} { return q.ready }

func (q *queue) written(ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := q.rt.Now()
	q.transit.remove(now, ok, q.writing.retried...)
	if ok {
		q.sent += q.writing.messages
		q.backlog.add(now, len(q.writing.frames))
	} else {
		q.dropped += q.writing.messages
	}
	q.size -= len(q.writing.frames)
	q.oversized -= q.writing.oversized
	q.keep(q.writing.frames)
	q.writing = batch{}
}

// congested reports whether a message that is added now may wait for long.
func (q *queue) congested() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.size+q.backlog.get(q.rt.Now()) >= congestedBytes
}

// keep keeps the memory of a batch for others, up to mostKept in all.
func (q *queue) keep(b []byte) {
	if q.kept+cap(b) <= mostKept {
		q.spare = append(q.spare, b)
		q.kept += cap(b)
	}
}

func (q *queue) connected() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.transit.restart(q.rt.Now())
}

func (q *queue) discard() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.drop(q.batches...)
	q.batches = nil
}

// drop accounts for batches that will not be sent.
func (q *queue) drop(batches ...batch) {
	for _, b := range batches {
		q.transit.remove(q.rt.Now(), false, b.retried...)
		q.oversized -= b.oversized
		q.dropped += b.messages
		q.size -= len(b.frames)
	}
}

func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}

func (q *queue) counts() (queued int, sent, dropped uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.size, q.sent, q.dropped
}

// signal leaves a value in a channel that has room for one.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

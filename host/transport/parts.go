package transport

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// The payload of a frame with a part is
//
//	channel, length of the message   uvarint each
//	message, body

// part is a message whose body is read when it is sent.
type part struct {
	head   []byte // everything except the body
	length uint64 // of the body
	open   func() (io.ReadCloser, error)
	key    retryKey
}

func (p *part) size() int { return len(p.head) + int(p.length) }

// partQueue holds parts. Only the body that is being sent is in memory. While a
// body is read, nothing is sent: if the disk hangs for longer than a peer may
// be silent, the connection is lost, and the message with it.
type partQueue struct {
	rt    *sched.Scheduler
	limit int // of size
	ready chan struct{}
	log   *slog.Logger
	frame []byte // that is being written

	mu      sync.Mutex
	closed  bool
	parts   []*part
	size    int // bytes of parts and the one that is being written, with bodies
	writing *part
	transit transit
	sent    uint64
	dropped uint64
}

func newPartQueue(rt *sched.Scheduler, limit int, log *slog.Logger) *partQueue {
	return &partQueue{rt: rt, limit: limit, ready: make(chan struct{}, 1), log: log}
}

func (q *partQueue) add(channel uint64, m machine.Data, length uint64, open func() (io.ReadCloser, error)) (tooLong bool) {
	message := m.AppendTo(nil)
	head := make([]byte, headerSize, headerSize+2*binary.MaxVarintLen64+len(message))
	head = binary.AppendUvarint(binary.AppendUvarint(head, channel), uint64(len(message)))
	head = append(head, message...)
	var key retryKey
	if _, namesBody := m.(machine.PartMessage); namesBody {
		key = retryKey{channel, string(message)}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || q.transit.has(q.rt.Now(), key) {
		return false
	}
	if length > maxPayload || len(head)-headerSize+int(length) > maxPayload {
		q.dropped++
		return true
	}
	p := &part{head, length, open, key}
	if q.size > 0 && q.size+p.size() > q.limit {
		q.dropped++
		return false
	}
	if key.message != nil {
		q.transit.add(q.rt.Now(), key)
	}
	q.parts = append(q.parts, p)
	q.size += p.size()
	signal(q.ready)
	return false
}

func (q *partQueue) next() []byte {
	for {
		p := q.take()
		if p == nil {
			return nil
		}
		frame, err := p.read(q.frame)
		if err == nil {
			q.frame = frame
			return frame
		}
		q.log.Debug("transport: a message is dropped, its attachment cannot be read", "error", err)
		q.written(false)
	}
}

// take removes the oldest part.
func (q *partQueue) take() *part {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.parts) == 0 {
		return nil
	}
	p := q.parts[0]
	q.parts[0] = nil
	q.parts = q.parts[1:]
	q.writing = p
	return p
}

// read returns the whole frame, in the memory of b if that is large enough.
func (p *part) read(b []byte) (frame []byte, err error) {
	body, err := p.open()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, body.Close()) }()
	if cap(b) < p.size() {
		b = make([]byte, p.size())
	}
	b = b[:p.size()]
	if _, err := io.ReadFull(body, b[copy(b, p.head):]); err != nil {
		return nil, fmt.Errorf("reading %d bytes: %w", p.length, err)
	}
	return seal(b), nil
}

func (q *partQueue) wake() <-chan struct{} { return q.ready }

func (q *partQueue) written(ok bool) {
	if cap(q.frame) > 4*keptBuffer {
		q.frame = nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if ok {
		q.sent++
	} else {
		q.dropped++
	}
	q.transit.remove(q.rt.Now(), ok, q.writing.key)
	q.size -= q.writing.size()
	q.writing = nil
}

// connected notifies the queue of a new connection.
func (q *partQueue) connected() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.transit.restart(q.rt.Now())
}

func (q *partQueue) discard() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, p := range q.parts {
		q.transit.remove(q.rt.Now(), false, p.key)
		q.size -= p.size()
	}
	q.dropped += uint64(len(q.parts))
	q.parts = nil
}

func (q *partQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}

func (q *partQueue) counts() (queued int, sent, dropped uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.size, q.sent, q.dropped
}

// splitPart splits the payload of a part.
func splitPart(b []byte) (channel uint64, message, body []byte, err error) {
	channel, n := binary.Uvarint(b)
	if n <= 0 {
		return 0, nil, nil, errors.New("a part without a channel")
	}
	b = b[n:]
	length, n := binary.Uvarint(b)
	if n <= 0 || length > uint64(len(b)-n) {
		return 0, nil, nil, errors.New("a part with a wrong length")
	}
	b = b[n:]
	return channel, b[:length:length], b[length:], nil
}

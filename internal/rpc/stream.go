// Package rpc carries requests and responses between Tenet's own services. The
// concurrent calls to one node share a connection and its writes. A request is
// executed at most once: the package never retries.
//
// # Limits
//
// A request has at most [MaxRequest] bytes, and a response [MaxResponse]. A
// server runs at most 16,384 handlers for one connection, and holds at most
// 256 MiB of requests for all its handlers. It refuses further requests with
// [ErrBusy]. Messages are not interleaved, so a large one delays the others.
// A large response is dropped if its caller cancels, or its caller's deadline
// passes, before its first byte is sent.
//
// Both ends send a keep-alive frame in each idle second, and close a connection
// that is silent for four. A client closes a connection after 30 seconds without
// a call.
package rpc

import (
	"bufio"
	"container/list"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
)

// The largest sizes of messages, in bytes.
const (
	MaxRequest  = 8 << 20
	MaxResponse = 256 << 20
)

const (
	keepAlive = time.Second
	silence   = 4 * keepAlive
	// pieceSize is how many bytes must be written within silence. It is also the
	// backlog at which senders wait, since a frame that is queued cannot be withdrawn.
	pieceSize = 64 << 10
	// maxKept is the size of the largest write buffer that is reused.
	maxKept = 2 << 20
)

// A frame has a tag, a call ID of 8 bytes, a length of 4 bytes, both big-endian,
// and a body. The server begins with tagAlive. Right before a request, the ID of a
// tagAlive is the caller's remaining time in microseconds.
const (
	tagAlive byte = iota + 1
	tagRequest
	tagCancel
	tagResponse
	tagError // the body is the text of the handler's error
	tagBusy

	headerSize = 1 + 8 + 4
)

type frame struct {
	tag  byte
	id   uint64
	body []byte
}

// outgoing is a frame that is to be sent.
type outgoing struct {
	frame
	// deadline is that of a request's caller, and expiry that of a response. Zero is none.
	deadline, expiry time.Time
}

// waiter is a sender that waits for room.
type waiter struct {
	outgoing
	done chan struct{} // closed when the frame is queued, or has expired
}

// stream is either end of a connection. One goroutine calls read, and one write.
type stream struct {
	rt   *sched.Scheduler
	conn net.Conn
	in   *bufio.Reader
	// ctx ends with the connection, and its cause is the reason.
	ctx  context.Context
	end  context.CancelCauseFunc
	wake chan struct{}
	// arriving is the ID of the frame whose body is being read, or 0.
	arriving atomic.Uint64

	mu    sync.Mutex
	queue []byte
	// writing is the size of the write in progress.
	writing int
	waiters list.List // of *waiter, the first is the oldest
}

func newStream(ctx context.Context, rt *sched.Scheduler, conn net.Conn) *stream {
	s := &stream{rt: rt, conn: conn, wake: make(chan struct{}, 1)}
	s.in = bufio.NewReaderSize(s, 16<<10)
	s.ctx, s.end = context.WithCancelCause(ctx)
	rt.OnDone(s.ctx, func() { conn.Close() })
	return s
}

// Read fails if the other end is silent.
func (s *stream) Read(b []byte) (int, error) {
	_ = s.conn.SetReadDeadline(s.rt.Now().Add(silence)) // reading fails too then
	return s.conn.Read(b)
}

// read returns the next frame. It allocates memory as bytes arrive, not for the
// length that the header claims.
func (s *stream) read(limit int) (frame, error) {
	head, err := s.in.Peek(headerSize)
	if err != nil {
		return frame{}, err
	}
	f, size := frame{tag: head[0], id: binary.BigEndian.Uint64(head[1:])}, binary.BigEndian.Uint32(head[9:])
	if size > uint32(limit) {
		return f, fmt.Errorf("a message has %d bytes, expected at most %d", size, limit)
	}
	_, _ = s.in.Discard(headerSize) // it is buffered
	s.arriving.Store(f.id)
	defer s.arriving.Store(0)
	for err == nil && len(f.body) < int(size) {
		at := len(f.body)
		more := min(int(size)-at, max(3*at, pieceSize))
		f.body = slices.Grow(f.body, more)[:at+more]
		_, err = io.ReadFull(s.in, f.body[at:])
	}
	return f, err
}

// send waits for room, and queues a frame unless that has expired. After an error, it
// is not queued.
func (s *stream) send(ctx context.Context, f outgoing) error {
	if err := s.check(ctx); err != nil {
		return err
	}
	s.mu.Lock()
	if s.waiters.Len() == 0 && s.hasRoom() {
		s.admit(f)
		s.mu.Unlock()
		return nil
	}
	w := &waiter{outgoing: f, done: make(chan struct{})}
	place := s.waiters.PushBack(w)
	s.mu.Unlock()

	select {
	case <-sched.Case(s.rt, w.done):
		return nil
	case <-sched.Case(s.rt, s.ctx.Done()):
	case <-sched.Wait(s.rt, ctx.Done()):
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-w.done: // meanwhile
		return nil
	default:
		s.waiters.Remove(place)
		return s.check(ctx)
	}
}

// check returns an error if ctx or the connection has ended.
func (s *stream) check(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if s.ctx.Err() != nil {
		return s.lost()
	}
	return nil
}

// hasRoom reports whether a frame that is queued now begins soon. The caller holds mu.
func (s *stream) hasRoom() bool { return s.writing+len(s.queue) < pieceSize }

// admit queues a frame, unless it has expired. The caller holds mu.
func (s *stream) admit(f outgoing) {
	if len(f.body) > deadline.SmallResponse && deadline.Passed(f.expiry, s.rt.Now()) {
		return
	}
	if !f.deadline.IsZero() {
		remaining := deadline.Remaining(s.rt.Now(), f.deadline)
		s.push(frame{tag: tagAlive, id: uint64(remaining.Microseconds())})
	}
	s.push(f.frame)
}

// written ends a write, and gives its room to the senders that wait.
func (s *stream) written() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.writing = 0
	for s.waiters.Len() > 0 && s.hasRoom() {
		w := s.waiters.Remove(s.waiters.Front()).(*waiter)
		s.admit(w.outgoing)
		close(w.done)
	}
}

// lost returns the error of a connection that has ended. It does not wrap the
// cause, which could be taken for the error of a caller's context.
func (s *stream) lost() error {
	return fmt.Errorf("the connection was lost: %v", context.Cause(s.ctx)) //nolint:errorlint // see above
}

// signal queues a frame without a body, and does not wait for room.
func (s *stream) signal(tag byte, id uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.push(frame{tag: tag, id: id})
}

// push queues a frame. The caller holds mu.
func (s *stream) push(f frame) {
	s.queue = binary.BigEndian.AppendUint64(append(s.queue, f.tag), f.id)
	s.queue = append(binary.BigEndian.AppendUint32(s.queue, uint32(len(f.body))), f.body...)
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// write writes the queue until the connection ends. It calls tick once in each
// keep-alive interval.
func (s *stream) write(tick func()) {
	ticker := s.rt.NewTicker(keepAlive)
	defer ticker.Stop()
	var out []byte
	for idle := true; ; {
		select {
		case <-sched.Case(s.rt, s.wake):
			s.rt.Yield() // so that others who are about to send share the write
		case <-sched.Case(s.rt, ticker.C):
			if tick(); idle {
				s.signal(tagAlive, 0)
			}
			idle = true
			continue
		case <-sched.Wait(s.rt, s.ctx.Done()):
			return
		}
		s.mu.Lock()
		out, s.queue = s.queue, out[:0]
		s.writing = len(out)
		s.mu.Unlock()
		for piece := range slices.Chunk(out, pieceSize) {
			_ = s.conn.SetWriteDeadline(s.rt.Now().Add(silence)) // writing fails too then
			if _, err := s.conn.Write(piece); err != nil {
				s.end(err)
				return
			}
		}
		s.written()
		if idle = idle && len(out) <= headerSize; cap(out) > maxKept {
			out = nil
		}
	}
}

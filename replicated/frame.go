package replicated

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
)

// frames are messages on the connection of a client: each is preceded by its
// length, in 4 bytes, big-endian. An idle connection keeps only the buffer of in.
type frames struct {
	rt   *sched.Scheduler
	conn net.Conn
	in   *bufio.Reader
	// maxRead is the size of the largest message that is accepted.
	maxRead int
	// silence is the read timeout for each piece of a message, or 0 for none.
	// If mayIdle is true, it does not apply between messages.
	silence time.Duration
	mayIdle bool
	// memory, if not nil, pays for messages that do not fit into the buffer.
	memory *budget

	// writing has a value while a message is written.
	writing chan struct{}
	// long means that the write in progress has more than one piece.
	long atomic.Bool
	// joining hands messages to the goroutine that is about to write.
	joining chan machine.Data
	// patience is the write timeout for each piece of a message, or 0 for none.
	patience time.Duration
}

const (
	// pieceSize is how many bytes are read or written within one timeout: a long
	// message may take longer than a short one.
	pieceSize = 1 << 16
	// bufferSize is the size of a connection's read buffer.
	bufferSize = 8 << 10
	// maxFrame bounds a response, and maxRequest a request with its headers: the
	// largest that an otherwise idle node has room to serve.
	maxFrame   = 1 << 28
	maxRequest = maxServing - requestOverhead
	maxQuery   = maxRequest - proposal.Overhead
)

var errFrameSize = errors.New("replicated: a message is too large")

func newFrames(conn net.Conn) *frames {
	f := &frames{rt: sched.Of(conn), conn: conn, in: bufio.NewReaderSize(conn, bufferSize), maxRead: maxFrame, writing: make(chan struct{}, 1)}
	if f.rt == nil { // a simulation has no unbuffered sends
		f.joining = make(chan machine.Data)
	}
	return f
}

// read returns the next message, which is valid until the next call.
func (f *frames) read() ([]byte, error) {
	if err := f.awaitByte(); err != nil {
		return nil, err
	}
	head, err := f.next(4)
	if err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(head)
	switch {
	case size > uint32(f.maxRead):
		return nil, fmt.Errorf("%w: it has %d bytes, expected at most %d", errFrameSize, size, f.maxRead)
	case size > bufferSize:
		return f.readLarge(int(size))
	}
	return f.next(int(size))
}

// awaitByte waits until the next message begins, if the connection may be idle.
func (f *frames) awaitByte() (err error) {
	if f.mayIdle && f.in.Buffered() == 0 {
		_ = f.conn.SetReadDeadline(time.Time{}) // reading fails too then
		_, err = f.in.Peek(1)
	}
	return err
}

// next consumes n bytes in the buffer.
func (f *frames) next(n int) ([]byte, error) {
	if f.in.Buffered() < n {
		f.extend()
	}
	b, err := f.in.Peek(n)
	if err == nil {
		_, err = f.in.Discard(n)
	}
	return b, err
}

// extend renews the read deadline.
func (f *frames) extend() {
	if f.silence != 0 {
		_ = f.conn.SetReadDeadline(f.rt.Now().Add(f.silence)) // reading fails too then
	}
}

// readLarge allocates memory as bytes arrive, not for the size that the frame
// claims.
func (f *frames) readLarge(size int) ([]byte, error) {
	b, err := f.next(bufferSize)
	if err != nil {
		return nil, err
	}
	loan := loan{budget: f.memory}
	defer loan.repay()
	for b = slices.Clip(b); len(b) < size; {
		if len(b) == cap(b) {
			grown := min(4*len(b), size)
			if err := loan.raise(grown); err != nil {
				return nil, err
			}
			b = append(make([]byte, 0, grown), b...)
		}
		f.extend()
		end := min(len(b)+pieceSize, cap(b))
		if _, err := io.ReadFull(f.in, b[len(b):end]); err != nil {
			return nil, err
		}
		b = b[:end]
	}
	return b, nil
}

// write sends a message, and is safe for concurrent use. If ctx ends after a
// partial write, write closes the connection, because the stream is no longer
// usable. sent is false if nothing was written.
//
// Messages of concurrent calls share one write. Such a call may return before
// that write, so its message must not be changed afterwards.
func (f *frames) write(ctx context.Context, m machine.Data) (sent bool, err error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	select {
	case sched.Slot(f.rt, f.writing) <- struct{}{}:
	case f.joining <- m:
		return true, nil
	case <-sched.Wait(f.rt, ctx.Done()):
		return false, ctx.Err()
	}
	defer func() { <-sched.Wait(f.rt, f.writing) }()
	f.rt.Yield() // so that others who are about to send can join
	if err := ctx.Err(); err != nil {
		return false, err
	}
	stop := f.rt.OnDone(ctx, func() { f.conn.Close() })
	defer stop()
	out := writeBuffers.Get().(*[]byte)
	*out = f.gather((*out)[:0], m)
	if err = f.send(*out); err != nil {
		f.conn.Close()
	}
	if cap(*out) <= 32*pieceSize {
		writeBuffers.Put(out)
	}
	return true, err
}

var writeBuffers = sync.Pool{New: func() any { return new([]byte) }}

// gather encodes a message, and those that wait to join it.
func (f *frames) gather(out []byte, m machine.Data) []byte {
	for {
		at := len(out)
		out = m.AppendTo(append(out, 0, 0, 0, 0))
		binary.BigEndian.PutUint32(out[at:], uint32(len(out)-at-4))
		if len(out) >= pieceSize {
			return out
		}
		select {
		case m = <-f.joining:
		default:
			return out
		}
	}
}

func (f *frames) send(b []byte) error {
	f.long.Store(len(b) > pieceSize)
	defer f.long.Store(false)
	if f.patience == 0 {
		_, err := f.conn.Write(b)
		return err
	}
	for len(b) > 0 {
		if err := f.conn.SetWriteDeadline(f.rt.Now().Add(f.patience)); err != nil {
			return err
		}
		n, err := f.conn.Write(b[:min(len(b), pieceSize)])
		if err != nil {
			return err
		}
		b = b[n:]
	}
	return nil
}

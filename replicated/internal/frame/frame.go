// Package frame reads and writes the messages on a connection between a node and a
// client or tool. Each is preceded by its length, in 4 bytes, big-endian. An idle
// connection keeps only its read buffer.
package frame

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

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

const (
	headerSize = 4
	// pieceSize is how many bytes are read or written within one timeout: a long
	// message may take longer than a short one.
	pieceSize = 1 << 16
	// bufferSize is the size of a connection's read buffer.
	bufferSize = 8 << 10
	// maxSize is the default of Conn.MaxRead, and so bounds a response.
	maxSize = 1 << 28
	// maxPooled is the size of the largest write buffer that is reused.
	maxPooled = 32 * pieceSize
)

// ErrTooLarge means that a message exceeds Conn.MaxRead.
var ErrTooLarge = errors.New("replicated: a message is too large")

// Conn is a connection with frames. One goroutine reads, and any number may write.
// The exported fields are set before the Conn is shared.
type Conn struct {
	// Version is that of the transport's handshake. It decides the form of notifications.
	Version uint16
	// MaxRead is the size of the largest message that is accepted.
	MaxRead int
	// ReadTimeout and WriteTimeout apply to each piece of a message. 0 means none.
	ReadTimeout, WriteTimeout time.Duration
	// MayIdle means that ReadTimeout does not apply between messages.
	MayIdle bool
	// Budget, if not nil, pays for messages that do not fit into the buffer.
	Budget *Budget

	rt   *sched.Scheduler
	conn net.Conn
	in   *bufio.Reader

	// writing has a value while a message is written.
	writing chan struct{}
	// long means that the write in progress has more than one piece.
	long atomic.Bool
	// joining hands messages to the goroutine that is about to write.
	joining chan machine.Data
}

// New returns a Conn with the latest version, and without timeouts.
func New(conn net.Conn) *Conn {
	c := &Conn{
		Version: peerversion.Latest,
		MaxRead: maxSize,
		rt:      sched.Of(conn),
		conn:    conn,
		in:      bufio.NewReaderSize(conn, bufferSize),
		writing: make(chan struct{}, 1),
	}
	if !c.rt.Simulated() { // a simulation has no unbuffered sends
		c.joining = make(chan machine.Data)
	}
	return c
}

// Close closes the connection, which ends all reads and writes.
func (c *Conn) Close() { c.conn.Close() }

// Read returns the next message, which is valid until the next call.
func (c *Conn) Read() ([]byte, error) {
	if c.MayIdle {
		if err := c.Idle(); err != nil {
			return nil, err
		}
	}
	header, err := c.next(headerSize)
	if err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(header)
	if size > uint32(c.MaxRead) {
		return nil, fmt.Errorf("%w: it has %d bytes, expected at most %d", ErrTooLarge, size, c.MaxRead)
	}
	if size > bufferSize {
		return c.readLarge(int(size))
	}
	return c.next(int(size))
}

// Idle waits, without a timeout, until the next message begins.
func (c *Conn) Idle() error {
	if c.Buffered() {
		return nil
	}
	c.ClearReadDeadline()
	return c.AwaitByte()
}

// Buffered reports whether a part of the next message has been received.
func (c *Conn) Buffered() bool { return c.in.Buffered() > 0 }

// AwaitByte waits, until the current read deadline, for the next message to begin.
func (c *Conn) AwaitByte() error {
	_, err := c.in.Peek(1)
	return err
}

// RenewReadDeadline lets ReadTimeout begin again. It is safe for concurrent use.
func (c *Conn) RenewReadDeadline() {
	if c.ReadTimeout != 0 {
		_ = c.conn.SetReadDeadline(c.rt.Now().Add(c.ReadTimeout)) // reading fails too then
	}
}

// ClearReadDeadline lets a read wait forever. It is safe for concurrent use.
func (c *Conn) ClearReadDeadline() {
	_ = c.conn.SetReadDeadline(time.Time{}) // reading fails too then
}

// next consumes n bytes in the buffer.
func (c *Conn) next(n int) ([]byte, error) {
	if c.in.Buffered() < n {
		c.RenewReadDeadline()
	}
	b, err := c.in.Peek(n)
	if err != nil {
		return b, err
	}
	_, err = c.in.Discard(n)
	return b, err
}

// readLarge allocates memory as bytes arrive, not for the size that the frame
// claims.
func (c *Conn) readLarge(size int) ([]byte, error) {
	b, err := c.next(bufferSize)
	if err != nil {
		return nil, err
	}
	// b is in the read buffer. Without spare capacity, it is copied before the next
	// read overwrites it.
	b = slices.Clip(b)
	memory := loan{budget: c.Budget}
	defer memory.repay()
	for len(b) < size {
		if len(b) == cap(b) {
			grown := min(4*len(b), size)
			if err := memory.raise(grown); err != nil {
				return nil, err
			}
			b = append(make([]byte, 0, grown), b...)
		}
		c.RenewReadDeadline()
		end := min(len(b)+pieceSize, cap(b))
		if _, err := io.ReadFull(c.in, b[len(b):end]); err != nil {
			return nil, err
		}
		b = b[:end]
	}
	return b, nil
}

var writeBuffers = sync.Pool{New: func() any { return new([]byte) }}

// Write sends a message. If ctx ends after a partial write, Write closes the
// connection, because the stream is no longer usable. sent is false if nothing was
// written.
//
// Messages of concurrent calls share one write. Such a call may return before
// that write, so its message must not be changed afterwards. A deadline.Expiring can
// expire while it waits for earlier writes.
func (c *Conn) Write(ctx context.Context, m machine.Data) (sent bool, err error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	select {
	case sched.Slot(c.rt, c.writing) <- struct{}{}:
	case c.joining <- m:
		return true, nil
	case <-sched.Wait(c.rt, ctx.Done()):
		return false, ctx.Err()
	}
	defer func() { <-sched.Wait(c.rt, c.writing) }()

	c.rt.Yield() // so that others who are about to send can join
	if err := ctx.Err(); err != nil {
		return false, err
	}
	stop := c.rt.OnDone(ctx, c.Close)
	defer stop()
	out := writeBuffers.Get().(*[]byte)
	*out = c.gather((*out)[:0], m)
	err = c.send(*out)
	if err != nil {
		c.Close()
	}
	if cap(*out) <= maxPooled {
		writeBuffers.Put(out)
	}
	return true, err
}

// Post is Write for a sender that needs no result: after a failure, the reader sees
// that the connection is gone.
func (c *Conn) Post(ctx context.Context, m machine.Data) { _, _ = c.Write(ctx, m) }

// InLongWrite reports whether a write of more than one piece is in progress.
func (c *Conn) InLongWrite() bool { return c.long.Load() }

// Prefixed is a message that is written right behind another, in a frame of its own.
type Prefixed struct {
	machine.Data
	Prefix machine.Data
}

// appendFrames encodes a message that is about to be written.
func (c *Conn) appendFrames(out []byte, m machine.Data) []byte {
	switch m := m.(type) {
	case nil: // in place of an expired message
		return out
	case Prefixed:
		return c.appendFrames(c.appendFrames(out, m.Prefix), m.Data)
	case deadline.Expiring:
		if deadline.Passed(m.At, c.rt.Now()) {
			return c.appendFrames(out, m.Instead)
		}
	}
	start := len(out)
	out = append(out, 0, 0, 0, 0) // the length is known only afterwards
	out = message.For(c.Version, m).AppendTo(out)
	binary.BigEndian.PutUint32(out[start:], uint32(len(out)-start-headerSize))
	return out
}

// gather encodes a message, and those that wait to join it.
func (c *Conn) gather(out []byte, m machine.Data) []byte {
	for {
		out = c.appendFrames(out, m)
		if len(out) >= pieceSize {
			return out
		}
		select {
		case m = <-c.joining:
		default:
			return out
		}
	}
}

func (c *Conn) send(b []byte) error {
	c.long.Store(len(b) > pieceSize)
	defer c.long.Store(false)
	if c.WriteTimeout == 0 {
		_, err := c.conn.Write(b)
		return err
	}
	for len(b) > 0 {
		if err := c.conn.SetWriteDeadline(c.rt.Now().Add(c.WriteTimeout)); err != nil {
			return err
		}
		n, err := c.conn.Write(b[:min(len(b), pieceSize)])
		if err != nil {
			return err
		}
		b = b[n:]
	}
	return nil
}

// Package stream sends one response of any length, such as a status or a backup,
// from a node to a tool or another node.
//
// The kind of the connection is the request. The node responds with chunks and an
// end marker that carries any error, so the receiver can distinguish a complete
// response from a lost connection.
package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
)

const (
	tagChunk byte = 'p'
	tagEnd   byte = 'e'
)

// writeTimeout is the timeout for one chunk. A backup holds memory until it is
// written.
const writeTimeout = time.Minute

// ErrLost is distinct from io.EOF, which would mean a complete response.
var ErrLost = errors.New("the node closed the connection early: check that it is running and serves this group")

// Serve sends what respond writes, and closes conn. The context of respond ends when
// the receiver disconnects or the node stops.
func Serve(
	rt *sched.Scheduler, life *lifecycle.Life, conn net.Conn, respond func(context.Context, io.Writer) error,
) {
	defer conn.Close()
	if !life.BeginTask() {
		return
	}
	defer life.EndTask()

	ctx, cancel := context.WithCancel(context.Background())
	var watchers sched.WaitGroup
	defer watchers.Wait(rt)
	defer cancel()
	watchers.Go(rt, func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, conn) // the receiver sends nothing, and closes the connection
	})
	watchers.Go(rt, func() {
		defer conn.Close() // which also ends the other watcher
		select {
		case <-sched.Case(rt, life.Stopped()):
		case <-sched.Wait(rt, ctx.Done()):
		}
	})

	life.Attend(func() {
		frames := frame.New(conn)
		var last end
		if err := respond(ctx, writer{rt: rt, conn: conn, frames: frames}); err != nil {
			last = end(err.Error())
		}
		_, _ = frames.Write(context.Background(), last) // the receiver sees that it is missing
	})
}

// Receive passes the response on conn to read, and closes conn. It fails if the node
// sends nothing for timeout, unless that is 0.
func Receive(ctx context.Context, conn net.Conn, timeout time.Duration, read func(io.Reader) error) error {
	defer conn.Close()
	frames := frame.New(conn)
	frames.ReadTimeout = timeout
	stop := sched.Of(conn).OnDone(ctx, frames.Close)
	defer stop()
	if err := read(&reader{frames: frames}); err != nil {
		return errors.Join(ctx.Err(), err)
	}
	return nil
}

// chunk carries bytes. end is the last message, and holds an error text or "".
type (
	chunk []byte
	end   string
)

func (c chunk) String() string { return fmt.Sprintf("%d bytes", len(c)) }
func (e end) String() string   { return fmt.Sprintf("end %q", string(e)) }

// AppendTo appends the encoding to b.
func (c chunk) AppendTo(b []byte) []byte { return append(append(b, tagChunk), c...) }

// AppendTo appends the encoding to b.
func (e end) AppendTo(b []byte) []byte { return append(append(b, tagEnd), e...) }

// writer sends each Write as a chunk.
type writer struct {
	rt     *sched.Scheduler
	conn   net.Conn
	frames *frame.Conn
}

func (w writer) Write(b []byte) (int, error) {
	if err := w.conn.SetWriteDeadline(w.rt.Now().Add(writeTimeout)); err != nil {
		return 0, err
	}
	if _, err := w.frames.Write(context.Background(), chunk(b)); err != nil {
		return 0, err
	}
	return len(b), nil
}

// reader reads what a writer has sent. Its error is io.EOF only if the node has
// sent the end without an error.
type reader struct {
	frames *frame.Conn
	rest   []byte // of the current chunk
	err    error
}

func (r *reader) Read(b []byte) (int, error) {
	for len(r.rest) == 0 && r.err == nil {
		r.rest, r.err = r.nextChunk()
	}
	n := copy(b, r.rest)
	r.rest = r.rest[n:]
	if n > 0 || len(b) == 0 {
		return n, nil
	}
	return 0, r.err
}

func (r *reader) nextChunk() ([]byte, error) {
	b, err := r.frames.Read()
	switch {
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return nil, ErrLost // without the cause, which must not pass for the end
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrLost, err)
	case len(b) > 0 && b[0] == tagChunk:
		return b[1:], nil
	case len(b) == 1 && b[0] == tagEnd:
		return nil, io.EOF
	case len(b) > 0 && b[0] == tagEnd:
		return nil, fmt.Errorf("the node reports: %s", b[1:])
	}
	return nil, fmt.Errorf("a message begins with %q, expected %q or %q", b[:min(len(b), 1)], tagChunk, tagEnd)
}

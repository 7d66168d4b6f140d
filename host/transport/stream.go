package transport

import (
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// stream is a connection after its handshake. At both ends one goroutine reads
// and one writes, even if there are only keep-alive frames. So each end notices
// when the other one has vanished.
type stream struct {
	net.Conn
	rt      *sched.Scheduler
	silence time.Duration // after which the other end counts as vanished
	// Except behind a Guard, the end that sends messages or parts has a window,
	// and the other end has receipts.
	window   *window
	receipts *receipts
}

func (t *Transport) newStream(conn net.Conn) stream {
	return stream{Conn: conn, rt: t.rt, silence: silentIntervals * t.config.KeepAlive}
}

// Scheduler is for sched.Of.
func (s stream) Scheduler() *sched.Scheduler { return s.rt }

// Read fails if nothing comes for too long.
func (s stream) Read(b []byte) (int, error) {
	if err := s.SetReadDeadline(s.rt.Now().Add(s.silence)); err != nil {
		return 0, err
	}
	n, err := s.Conn.Read(b)
	s.receipts.count(n)
	return n, err
}

// Write gives each piece of b the same time, so that a slow link is not an
// error.
func (s stream) Write(b []byte) (int, error) {
	total := 0
	for len(b) > 0 {
		now := s.rt.Now()
		piece, err := s.window.reserve(now, min(len(b), 2*batchSize))
		if err != nil {
			return total, err
		}
		if err := s.SetWriteDeadline(now.Add(writeTimeout)); err != nil {
			return total, err
		}
		n, err := s.Conn.Write(b[:piece])
		total += n
		if err != nil {
			return total, err
		}
		b = b[n:]
	}
	return total, nil
}

// send writes the frames of from until the connection breaks, which closes
// broken, or until the transport is closed and no frames wait. from may be nil.
// It also returns if idle, which it calls in each keep-alive interval, is true.
func (t *Transport) send(s stream, from frameSource, broken <-chan struct{}, idle func() bool) error {
	tick := t.rt.NewTicker(t.config.KeepAlive)
	defer tick.Stop()
	var wrote time.Time
	var wake <-chan struct{}
	if from != nil {
		wake = from.wake()
	}
	for {
		if from != nil {
			if frames := from.next(); frames != nil {
				_, err := s.Write(frames)
				from.written(err == nil)
				if err != nil {
					return err
				}
				wrote = t.rt.Now()
				continue
			}
		}
		select {
		case <-sched.Case(t.rt, wake):
			t.rt.Yield() // other groups that are ready to send share the write
		case <-sched.Case(t.rt, tick.C):
			if idle() {
				return nil
			}
			if t.rt.Since(wrote) < t.config.KeepAlive/4 {
				continue // the silence lasts at most 1.25 intervals
			}
			if _, err := s.Write(keepAlive); err != nil {
				return err
			}
		case <-sched.Case(t.rt, broken):
			return nil
		case <-sched.Wait(t.rt, t.closing.Done()):
			return nil
		}
	}
}

// receive gives each payload to handle until the connection ends.
func receive(s stream, handle func(payload []byte) error) error {
	frames := newFrameReader(s)
	for {
		payload, err := frames.next()
		if err != nil {
			return err
		}
		if len(payload) == 0 {
			continue
		}
		if err := handle(payload); err != nil {
			return err
		}
	}
}

// errAnswered means that an end that must only receive has sent a message.
var errAnswered = errors.New("a message came back on a connection of one direction")

// vanished explains a timeout.
func vanished(err error, silence time.Duration) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("nothing received for %v: %w", silence, err)
	}
	return err
}

package balance

import (
	"context"
	"io"
	"net/http"
	"sync"
)

// maxKept limits the bytes of a stream that are kept for another attempt.
const maxKept = 64 << 10

// stream is a request body that can be read only once, such as that of a
// proxy's client. Each attempt reads it through an upload of its own. Base
// closes the body of a failed attempt, so the stream delays that until no
// attempt can follow.
type stream struct {
	source io.ReadCloser
	// turn is held while source is read. Base may still read for one attempt when
	// the next one begins.
	turn sync.Mutex

	mu        sync.Mutex
	current   *upload
	kept      []byte // what source has returned, as far as an attempt may need it
	err       error  // with which source has ended
	isReading bool
	isFinal   bool // no attempt follows the current one
	isClosed  bool // whether source is
}

// upload is the body of one attempt.
type upload struct {
	stream *stream
	x      *exchange
	// The stream's mutex guards these.
	offset   int // in stream.kept
	isClosed bool
}

// rewind returns the whole body for a new attempt, and cuts off the previous
// one. It returns false if the beginning is lost.
func (s *stream) rewind(x *exchange) (io.ReadCloser, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isFinal {
		return nil, false
	}
	if s.current != nil {
		s.current.isClosed = true
	}
	s.current = &upload{stream: s, x: x}
	return s.current, true
}

// finish notes that no attempt follows.
func (s *stream) finish() {
	s.mu.Lock()
	s.isFinal = true
	s.mu.Unlock()
	_ = s.closeIfUnused() // Base, too, ignores this error once it has a result
}

func (s *stream) closeIfUnused() error {
	s.mu.Lock()
	mustClose := s.isFinal && s.current.isClosed && !s.isClosed
	if mustClose {
		s.isClosed = true
		s.kept = nil
	}
	s.mu.Unlock()
	if !mustClose {
		return nil
	}
	return s.source.Close()
}

func (u *upload) Close() error {
	s := u.stream
	s.mu.Lock()
	if s.isReading && !u.isClosed {
		// HTTP/2 closes a body to interrupt a Read, and waits for that.
		s.isFinal = true
	}
	u.isClosed = true
	s.mu.Unlock()
	return s.closeIfUnused()
}

func (u *upload) Read(p []byte) (int, error) {
	n, err := u.read(p)
	if err != nil && u.stream.hasFailed() {
		// The backend is not at fault. Otherwise the clients of a proxy could eject
		// backends.
		u.x.end(context.Canceled)
	}
	return n, err
}

// hasFailed reports whether the source is broken, other than by being closed.
func (s *stream) hasFailed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return isReadFailure(s.err) && !s.isClosed
}

func (u *upload) read(p []byte) (int, error) {
	s := u.stream
	// The kept bytes must not wait for an earlier attempt that blocks in source.
	s.mu.Lock()
	if !u.needsSource() {
		defer s.mu.Unlock()
		return u.readKept(p)
	}
	s.mu.Unlock()

	s.turn.Lock()
	defer s.turn.Unlock()
	s.mu.Lock()
	if !u.needsSource() { // that attempt has read more
		defer s.mu.Unlock()
		return u.readKept(p)
	}
	s.isReading = true
	s.mu.Unlock()

	n, err := s.source.Read(p)
	u.keep(p[:n], err)
	return n, err
}

// needsSource reports whether the result of the next Read is not yet known. The
// caller holds the stream's mutex.
func (u *upload) needsSource() bool {
	return !u.isClosed && u.offset == len(u.stream.kept) && u.stream.err == nil
}

// readKept is Read if it does not need the source. The caller holds the
// stream's mutex.
func (u *upload) readKept(p []byte) (int, error) {
	s := u.stream
	if u.isClosed {
		return 0, http.ErrBodyReadAfterClose
	}
	if u.offset == len(s.kept) {
		return 0, s.err
	}
	n := copy(p, s.kept[u.offset:])
	u.offset += n
	return n, nil
}

// keep records the result of a Read of the source.
func (u *upload) keep(data []byte, err error) {
	s := u.stream
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isReading = false
	s.err = err
	if isReadFailure(err) {
		s.isFinal = true
	}
	if u != s.current { // the next attempt has begun, and needs these bytes
		s.kept = append(s.kept, data...)
		return
	}
	if s.isFinal || len(s.kept)+len(data) > maxKept {
		s.isFinal = true
		s.kept = nil
		u.offset = 0
		return
	}
	s.kept = append(s.kept, data...)
	u.offset += len(data)
}

// isReadFailure reports whether the error of a Read is more than the end of the body.
func isReadFailure(err error) bool {
	return err != nil && err != io.EOF //nolint:errorlint // for net/http too, a wrapped EOF is a failure
}

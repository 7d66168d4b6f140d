// Package meter logs the progress of a long copy of the application's state, and ends
// the copy when the node stops.
package meter

import (
	"io"
	"log/slog"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// interval is the time between two log messages.
const interval = 10 * time.Second

// Config describes one copy.
type Config struct {
	Logger  *slog.Logger
	GroupID uint64
	// What is the log message, such as "writing a snapshot".
	What string
	// Total is the size in bytes, or 0 if that is unknown.
	Total uint64
	// Stopped reports whether the node has stopped. The copy then fails with Closed.
	Stopped func() bool
	Closed  error
}

// Meter counts the bytes of one copy. It is not safe for concurrent use.
type Meter struct {
	rt     *sched.Scheduler
	config Config
	done   uint64
	logged time.Time
}

// New returns the Meter of a copy that begins now.
func New(rt *sched.Scheduler, c Config) *Meter {
	return &Meter{rt: rt, config: c, logged: rt.Now()}
}

// Reader returns a reader that counts what it reads from r.
func (m *Meter) Reader(r io.Reader) io.Reader { return reader{m, r} }

// Writer returns a writer that counts what it writes to w.
func (m *Meter) Writer(w io.Writer) io.Writer { return writer{m, w} }

type reader struct {
	meter *Meter
	from  io.Reader
}

func (r reader) Read(b []byte) (int, error) { return r.meter.pass(r.from.Read, b) }

type writer struct {
	meter *Meter
	to    io.Writer
}

func (w writer) Write(b []byte) (int, error) { return w.meter.pass(w.to.Write, b) }

// pass makes one call of Read or Write.
func (m *Meter) pass(transfer func([]byte) (int, error), b []byte) (int, error) {
	// The application drives the copy, so an error is the only way to interrupt it.
	if m.config.Stopped() {
		return 0, m.config.Closed
	}
	size, err := transfer(b)
	m.done += uint64(size)
	if now := m.rt.Now(); now.Sub(m.logged) >= interval {
		m.logged = now
		m.log()
	}
	return size, err
}

func (m *Meter) log() {
	logger := m.config.Logger
	if m.config.Total > 0 {
		logger = logger.With("total", m.config.Total)
	}
	logger.Info(m.config.What, "group", m.config.GroupID, "bytes", m.done)
}

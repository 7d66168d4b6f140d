package replicated

import (
	"io"
	"time"
)

// progressEvery is how often a long copy of the state is logged.
const progressEvery = 10 * time.Second

// meter logs the progress of a copy of the state, and ends it when the node
// stops.
type meter struct {
	n           *Node
	what        string
	done, total uint64 // bytes; total is 0 if it is unknown
	logged      time.Time
	r           io.Reader
	w           io.Writer
}

func (n *Node) metered(what string, total uint64) *meter {
	return &meter{n: n, what: what, total: total, logged: n.rt.Now()}
}

func (m *meter) reader(r io.Reader) io.Reader { m.r = r; return m }
func (m *meter) writer(w io.Writer) io.Writer { m.w = w; return m }

func (m *meter) Read(b []byte) (int, error)  { return m.pass(m.r.Read, b) }
func (m *meter) Write(b []byte) (int, error) { return m.pass(m.w.Write, b) }

func (m *meter) pass(f func([]byte) (int, error), b []byte) (int, error) {
	if m.n.applier.HasStopped() {
		return 0, ErrClosed
	}
	size, err := f(b)
	m.done += uint64(size)
	if now := m.n.rt.Now(); now.Sub(m.logged) >= progressEvery {
		m.logged = now
		logger := m.n.config.Logger
		if m.total > 0 {
			logger = logger.With("total", m.total)
		}
		logger.Info(m.what, "group", m.n.number, "bytes", m.done)
	}
	return size, err
}

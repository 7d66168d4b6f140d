package transporttest

import (
	"io"
	"net"
	"os"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// window is how many bytes may be in flight, or unread, in one direction of
	// a connection.
	window = 256 << 10
	// segment is how many bytes travel together: connections share a slow link
	// by turns of that size.
	segmentSize = 16 << 10
)

// segment is bytes in flight, or the end of them.
type segment struct {
	bytes []byte // none at the end
	at    time.Time
}

// pipe is one direction of a connection.
type pipe struct {
	way
	segments []segment
	unread   int // bytes of segments
	held     int // bytes that were read while the way back was cut: the writer does not know
	broken   bool
	lost     bool // one end has vanished
	unheard  bool // the reading end is closed
	aborted  bool // the segments end with a reset instead of io.EOF
	changed  sched.Notifier
}

func newPipe(w way) *pipe { return &pipe{way: w} }

func (p *pipe) reset() {
	p.broken = true
	p.segments, p.unread = nil, 0
	p.changed.Notify()
}

// readable reports whether bytes have arrived that were not read.
func (p *pipe) readable(n *Net) bool {
	return p.unread > 0 && !p.segments[0].at.After(n.rt.Now()) && !n.link(p.way).cut
}

// abort discards any number of the last segments, and lets the rest end with a reset.
func (p *pipe) abort(n *Net) {
	kept := n.random.IntN(len(p.segments) + 1)
	for _, s := range p.segments[kept:] {
		p.unread -= len(s.bytes)
	}
	p.segments, p.aborted = p.segments[:kept], true
}

// acknowledge tells the writer what was read, if the way back is open.
func (p *pipe) acknowledge(n *Net) {
	if !n.link(way{p.to, p.from}).cut {
		p.held = 0
	}
}

// put sends a segment.
func (p *pipe) put(n *Net, b []byte) {
	l := n.link(p.way)
	at := n.rt.Now()
	if l.rate > 0 {
		if l.busy.After(at) {
			at = l.busy
		}
		at = at.Add(time.Duration(len(b)) * time.Second / time.Duration(l.rate))
		l.busy = at
	}
	at = at.Add(n.delay(l))
	if last := len(p.segments) - 1; last >= 0 && p.segments[last].at.After(at) {
		at = p.segments[last].at
	}
	p.segments = append(p.segments, segment{append([]byte(nil), b...), at})
	p.unread += len(b)
	p.changed.Notify()
}

func (n *Net) delay(l *link) time.Duration {
	if l.most == l.least {
		return l.least
	}
	return l.least + time.Duration(n.random.Int64N(int64(l.most-l.least)+1))
}

// conn is one end of a connection.
type conn struct {
	net           *Net
	in, out       *pipe
	local, remote address
	closed        bool
	ended         bool // no more is written
	crashed       bool // this end has vanished
	unaware       bool // writes succeed until this end can know that the other is gone
	// deadlines
	read, write time.Time
}

func (c *conn) between(a, b string) bool {
	return c.out.way == way{a, b} || c.out.way == way{b, a}
}

func (c *conn) LocalAddr() net.Addr  { return c.local }
func (c *conn) RemoteAddr() net.Addr { return c.remote }

// check returns why the connection cannot be used in one direction.
func (c *conn) check(op string, p *pipe, deadline time.Time) error {
	switch {
	case c.closed:
		return failed(op, c.local, c.remote, net.ErrClosed)
	case c.crashed, p.broken:
		return failed(op, c.local, c.remote, ErrReset)
	case !deadline.IsZero() && !c.net.rt.Now().Before(deadline):
		return failed(op, c.local, c.remote, os.ErrDeadlineExceeded)
	}
	return nil
}

func (c *conn) Read(b []byte) (int, error) {
	n := c.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		if err := c.check("read", c.in, c.read); err != nil {
			return 0, err
		}
		until := c.read
		if len(c.in.segments) > 0 && !c.in.lost && !n.link(c.in.way).cut {
			at := c.in.segments[0].at
			if !at.After(c.net.rt.Now()) {
				return c.take(b)
			}
			if until.IsZero() || at.Before(until) {
				until = at
			}
		}
		c.in.changed.Wait(n.rt, &n.mu, until)
	}
}

// take reads bytes that have arrived, sometimes fewer than fit into b.
func (c *conn) take(b []byte) (int, error) {
	n, p := c.net, c.in
	if len(p.segments[0].bytes) == 0 {
		if p.aborted {
			return 0, failed("read", c.local, c.remote, ErrReset)
		}
		return 0, io.EOF
	}
	if len(b) > 1 && n.random.IntN(8) == 0 {
		b = b[:1+n.random.IntN(len(b)-1)]
	}
	read := 0
	for now := n.rt.Now(); read < len(b) && len(p.segments) > 0; {
		first := &p.segments[0]
		if len(first.bytes) == 0 || first.at.After(now) {
			break
		}
		copied := copy(b[read:], first.bytes)
		read += copied
		if first.bytes = first.bytes[copied:]; len(first.bytes) == 0 {
			p.segments[0] = segment{}
			p.segments = p.segments[1:]
		}
	}
	p.unread -= read
	p.held += read
	p.acknowledge(n)
	p.changed.Notify()
	return read, nil
}

func (c *conn) Write(b []byte) (int, error) {
	n := c.net
	n.mu.Lock()
	defer n.mu.Unlock()
	written := 0
	for {
		if err := c.check("write", c.out, c.write); err != nil {
			return written, err
		}
		if c.ended {
			return written, failed("write", c.local, c.remote, net.ErrClosed)
		}
		if len(b) == written {
			return written, nil
		}
		room := window - c.out.unread - c.out.held
		if c.refused() && (!c.unaware || c.notified() || room <= 0) {
			c.out.reset()
			c.in.reset()
			continue
		}
		if room <= 0 {
			c.out.changed.Wait(n.rt, &n.mu, c.write)
			continue
		}
		next := b[written:]
		next = next[:min(len(next), room, segmentSize)]
		c.out.put(n, next)
		written += len(next)
	}
}

// refused reports whether the other host would reset the connection, because
// that end was closed or the host restarted after a power loss.
func (c *conn) refused() bool {
	gone := c.out.unheard
	if c.out.lost {
		gone = !c.net.hosts[c.out.to].down
	}
	return gone && !c.net.link(c.out.way).cut
}

// notified reports whether all that the other end has sent can have arrived.
func (c *conn) notified() bool {
	last := len(c.in.segments) - 1
	inFlight := last >= 0 && c.in.segments[last].at.After(c.net.rt.Now())
	return !inFlight && !c.net.link(c.in.way).cut
}

// vanish breaks this end without notice to the other.
func (c *conn) vanish() {
	c.crashed = true
	c.in.lost, c.out.lost = true, true
	c.in.changed.Notify()
	c.out.changed.Notify()
}

// CloseWrite ends this direction. The other end reads the remaining bytes and
// then io.EOF.
func (c *conn) CloseWrite() error {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	if c.closed {
		return failed("close", c.local, c.remote, net.ErrClosed)
	}
	c.end()
	return nil
}

func (c *conn) end() {
	if !c.ended && !c.out.broken {
		c.out.put(c.net, nil)
	}
	c.ended = true
}

func (c *conn) Close() error {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	if c.closed {
		return failed("close", c.local, c.remote, net.ErrClosed)
	}
	if !c.ended && c.in.readable(c.net) && c.net.unlucky() {
		c.out.abort(c.net) // RFC 2525, section 2.17
	}
	c.end()
	c.closed = true
	c.in.unheard = true
	c.in.changed.Notify()
	c.out.changed.Notify()
	c.net.forget(c)
	return nil
}

func (c *conn) SetDeadline(t time.Time) error      { return c.setDeadlines(&t, &t) }
func (c *conn) SetReadDeadline(t time.Time) error  { return c.setDeadlines(&t, nil) }
func (c *conn) SetWriteDeadline(t time.Time) error { return c.setDeadlines(nil, &t) }

func (c *conn) setDeadlines(read, write *time.Time) error {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	if c.closed {
		return failed("set", c.local, c.remote, net.ErrClosed)
	}
	if read != nil {
		c.read = *read
		c.in.changed.Notify()
	}
	if write != nil {
		c.write = *write
		c.out.changed.Notify()
	}
	return nil
}

package firewall

import (
	"net"
	"syscall"
)

// purposes are those of package transport, by the number that its handshake has at
// purposeOffset. A test checks that with a real handshake.
var purposes = []string{"messages", "snapshots", "clients", "heartbeats"}

const (
	purposeOffset = 14
	forClients    = 2
	unknown       = -1
)

// conn is the end of a connection that has dialed. It drops bytes of both directions,
// so the other end needs no wrapper.
type conn struct {
	net.Conn
	firewall      *Firewall
	local, remote string

	// The firewall's lock guards these.
	purpose                 int
	dropsWrites, dropsReads bool
	wasReset                bool
}

func (c *conn) Write(b []byte) (int, error) {
	if c.losesWrite(b) {
		return len(b), nil
	}
	n, err := c.Conn.Write(b)
	return n, c.explain("write", err)
}

func (c *conn) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		if err != nil || !c.losesRead(n) {
			return n, c.explain("read", err)
		}
	}
}

func (c *conn) CloseWrite() error { return c.Conn.(interface{ CloseWrite() error }).CloseWrite() }

func (c *conn) losesWrite(b []byte) bool {
	c.firewall.mu.Lock()
	defer c.firewall.mu.Unlock()
	if c.purpose == unknown && len(b) > purposeOffset {
		c.purpose = int(b[purposeOffset])
	}
	c.dropsWrites = c.dropsWrites || c.breaks(c.local, c.remote, len(b))
	return c.dropsWrites && !c.wasReset
}

func (c *conn) losesRead(size int) bool {
	c.firewall.mu.Lock()
	defer c.firewall.mu.Unlock()
	c.dropsReads = c.dropsReads || c.breaks(c.remote, c.local, size)
	return c.dropsReads
}

// breaks reports whether a rule begins to drop one direction at this transfer.
func (c *conn) breaks(from, to string, size int) bool {
	for _, r := range c.firewall.rules {
		if r.Action == Drop && r.covers(from, to) && r.Purpose == c.purpose && size > r.Above {
			r.hit = true
			r.broken = append(r.broken, c)
			return true
		}
	}
	return false
}

func (c *conn) reset() {
	c.wasReset = true
	_ = c.Conn.Close() // its owner may have closed it already
}

// explain hides that reset has closed the connection behind its owner's back.
func (c *conn) explain(op string, err error) error {
	if err == nil {
		return nil
	}
	c.firewall.mu.Lock()
	defer c.firewall.mu.Unlock()
	if c.wasReset {
		return &net.OpError{Op: op, Net: "tcp", Err: syscall.ECONNRESET}
	}
	return err
}

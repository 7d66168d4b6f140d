package transport

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"net"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Guard restricts a connection with a node that may be malicious. It is for a
// [Network] that has authenticated the other end of conn as peer.
//
// Reading fails if the other end claims to be another node or a client, or
// sends a message of more than maxBytes. Parts, and messages whose channel is
// not below channels, are dropped without being buffered. Use Guard at both
// ends. The accepting end declines flow control, which leaves only that of TCP.
// The Network must return the result as it is, because the transport accepts a
// connection without flow control only if it recognizes the Guard.
func Guard(conn net.Conn, peer machine.NodeID, maxBytes int, channels uint8) net.Conn {
	return &guard{Conn: conn, in: bufio.NewReader(conn), peer: peer, maxBytes: maxBytes, channels: min(channels, 0x80)}
}

type guard struct {
	net.Conn
	in       *bufio.Reader
	peer     machine.NodeID
	maxBytes int
	channels uint8 // at most 128, so that a channel's uvarint is one byte
	greeted  bool
	allowed  int // bytes that have passed the checks and are not read yet
}

// Scheduler is for sched.Of.
func (g *guard) Scheduler() *sched.Scheduler { return sched.Of(g.Conn) }

func (g *guard) Read(b []byte) (int, error) {
	for g.allowed == 0 {
		check := g.checkFrame
		if !g.greeted {
			check = g.checkHello
		}
		if err := check(); err != nil {
			return 0, err
		}
	}
	n, err := g.in.Read(b[:min(len(b), g.allowed)])
	g.allowed -= n
	return n, err
}

func (g *guard) checkHello() error {
	b, err := g.in.Peek(len(magic) + 2)
	if err == nil {
		b, err = g.in.Peek(len(b) + int(binary.LittleEndian.Uint16(b[len(magic):])) + 4)
	}
	if err != nil {
		return err
	}
	h, err := readHello(bytes.NewReader(b))
	switch {
	case err != nil:
		return err
	case h.from != g.peer || h.purpose == forClient:
		return refuse(OtherNode, "the other end has the key of node %d, but claims to be a client or node %d", g.peer, h.from)
	case h.purpose == forParts:
		g.channels = 0
	}
	// Receipts would not count the frames that are dropped here.
	limitVersion(b, guardedVersion)
	g.greeted, g.allowed = true, len(b)
	return nil
}

func (g *guard) checkFrame() error {
	b, err := g.in.Peek(headerSize)
	if err != nil {
		return err
	}
	length := binary.LittleEndian.Uint32(b)
	if int64(length) > int64(g.maxBytes)+1 {
		return fmt.Errorf("node %d sent a frame of %d bytes: at most %d are allowed", g.peer, length, g.maxBytes+1)
	}
	if length > 0 {
		if b, err = g.in.Peek(headerSize + 1); err != nil {
			return err
		}
		if b[headerSize] >= g.channels {
			_, err := g.in.Discard(headerSize + int(length))
			return err
		}
	}
	g.allowed = headerSize + int(length)
	return nil
}

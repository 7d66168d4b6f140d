// Package oldpeer makes a node or a client of this build look like one of release 6
// in the transport's handshake, for the tests of its refusal.
package oldpeer

import (
	"bytes"
	"context"
	"encoding/binary"
	"hash/crc32"
	"net"

	"github.com/tenet-go/tenet/host/transport"
)

// Network returns a network on which a program offers the versions 1 to 5, and
// refuses every caller for its version. It does not work with TLS.
func Network(n transport.Network) transport.Network { return network{n} }

type network struct{ transport.Network }

// IsLocal lets the cluster create itself, as one of release 6 does.
func (network) IsLocal() bool { return true }

func (n network) Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := n.Network.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return conn{Conn: c}, nil
}

func (n network) Listen(address string) (net.Listener, error) {
	l, err := n.Network.Listen(address)
	if err != nil {
		return nil, err
	}
	return listener{l}, nil
}

type listener struct{ net.Listener }

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return conn{Conn: c, refuses: true}, nil
}

type conn struct {
	net.Conn
	refuses bool
}

// A hello has the magic, a length of two bytes, the fields, and their checksum.
const magic = "tenet\x00\r\n"

// These are offsets into the fields.
const (
	leastVersion = 0
	mostVersion  = 2
	refusal      = 31
)

// Write changes a hello, which the transport writes in one call.
func (c conn) Write(b []byte) (int, error) {
	if !bytes.HasPrefix(b, []byte(magic)) {
		return c.Conn.Write(b)
	}
	hello := bytes.Clone(b)
	end := len(hello) - crc32.Size
	fields := hello[len(magic)+2 : end]
	binary.LittleEndian.PutUint16(fields[leastVersion:], 1)
	binary.LittleEndian.PutUint16(fields[mostVersion:], 5)
	if c.refuses {
		fields[refusal] = byte(transport.NoCommonVersion)
	}
	binary.LittleEndian.PutUint32(hello[end:], crc32.Checksum(fields, crc32.MakeTable(crc32.Castagnoli)))
	return c.Conn.Write(hello)
}

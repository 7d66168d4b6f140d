package replicated_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"hash/crc32"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/internal/selftest/release7"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

// tap is a network whose outgoing connections offer at most one version of the protocol. It
// records their bytes in both directions.
type tap struct {
	transport.Network
	version uint16

	mu    sync.Mutex
	bytes []byte
}

func (p *tap) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := p.Network.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return tappedConn{Conn: conn, tap: p}, nil
}

// Write records bytes.
func (p *tap) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.bytes = append(p.bytes, b...)
	return len(b), nil
}

// take returns the bytes since its last call.
func (p *tap) take() []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	taken := p.bytes
	p.bytes = nil
	return taken
}

type tappedConn struct {
	net.Conn
	tap *tap
}

func (c tappedConn) Read(b []byte) (int, error) { return io.TeeReader(c.Conn, c.tap).Read(b) }

// Write changes a handshake, which has a magic, a length, fields and their checksum.
func (c tappedConn) Write(b []byte) (int, error) {
	const magic = "tenet\x00\r\n"
	if !bytes.HasPrefix(b, []byte(magic)) {
		return io.MultiWriter(c.tap, c.Conn).Write(b)
	}
	hello := bytes.Clone(b)
	end := len(hello) - crc32.Size
	fields := hello[len(magic)+2 : end]
	binary.LittleEndian.PutUint16(fields[2:], c.tap.version) // it follows the lowest version
	binary.LittleEndian.PutUint32(hello[end:], crc32.Checksum(fields, crc32.MakeTable(crc32.Castagnoli)))
	return c.Conn.Write(hello)
}

// withBothVersions runs a test with the version of release 7, and with the latest one.
func withBothVersions(t *testing.T, test func(t *testing.T, s sums, version uint16, isRelease7 bool)) {
	const release7 = peerversion.Notifications - 1
	for name, version := range map[string]uint16{"release 7": release7, "latest": peerversion.Latest} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s sums) { test(t, s, version, version == release7) })
		})
	}
}

// framed returns a message as it is on a client's connection.
func framed(m machine.Data) []byte {
	b := m.AppendTo(nil)
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...)
}

func TestAClientsConnectionHasTheFormOfItsVersion(t *testing.T) {
	withBothVersions(t, func(t *testing.T, s sums, version uint16, isRelease7 bool) {
		defer s.close(s.start(s.config(1, 1)))
		config := s.client()
		wire := &tap{Network: config.Network, version: version}
		config.Network = wire
		client := replicated.NewClient([]string{"host1:1"}, config)
		defer func() { require.NoError(t, client.Close()) }()
		result, err := client.Do(t.Context(), "1")
		require.NoError(t, err)
		require.Equal(t, "1", result)

		time.Sleep(10 * time.Second) // virtual: the idle client pauses the hellos
		seen := wire.take()
		require.Equal(t, !isRelease7, bytes.Contains(seen, framed(message.PauseHellos{})))
		require.Equal(t, isRelease7, bytes.Contains(seen, framed(message.For(0, message.PauseHellos{}))))
		for _, announcement := range message.Announcements(0, false) {
			require.Equal(t, isRelease7, bytes.Contains(seen, framed(announcement)))
		}
		time.Sleep(10 * time.Second)
		require.Empty(t, wire.take(), "the node has understood the pause")
	})
}

func TestAConnectionBetweenNodesHasTheFormOfItsVersion(t *testing.T) {
	withBothVersions(t, func(t *testing.T, s sums, version uint16, isRelease7 bool) {
		first, second := s.config(1, 1, 2), s.config(2, 1, 2)
		s.close(s.start(first), s.start(second))
		release7.Backdate(t, first.Folder)
		release7.Backdate(t, second.Folder)
		wire := &tap{Network: first.Network, version: version}
		first.Network = wire
		nodes := []*replicated.Node{s.start(first), s.start(second)}
		defer s.close(nodes...)
		s.add(nodes[0], "1", "1")
		time.Sleep(10 * time.Second) // virtual
		wire.take()                  // before the handshake, a node does not know the version

		s.add(nodes[0], "1", "2")
		time.Sleep(10 * time.Second)
		const disguisedComparison = "\x02\x00\x00\x00\x01\x00"
		require.Equal(t, isRelease7, bytes.Contains(wire.take(), []byte(disguisedComparison)))
		for _, n := range nodes {
			status, err := n.Status()
			require.NoError(t, err)
			require.Equal(t, status.Applied, status.Compared, "node %d", status.ID)
			require.NotZero(t, replicated.EpochOf(n)&message.EpochFlag, "release 7 would send no loose digests")
		}
	})
}

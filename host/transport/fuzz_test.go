package transport

import (
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// FuzzConnection gives any bytes to a node, as if another program had connected
// and sent them.
func FuzzConnection(f *testing.F) {
	for _, why := range []purpose{forMessages, forParts, forClient} {
		var b buffer
		require.NoError(f, (&hello{versions: ours, purpose: why, from: 2, to: 1, cluster: "test", kind: "x"}).write(&b))
		f.Add([]byte(b))
		f.Add(append(append([]byte(b), keepAlive...), frame("\x00\x01message")...))
		f.Add(appendFragment(appendFragment(bytes.Clone(b), 1, false, []byte("\x02mes")), 1, true, []byte("sage")))
	}
	f.Fuzz(func(t *testing.T, sent []byte) {
		node, err := Start(Config{Self: 1, Cluster: "test", Handler: discard{}, Network: nowhere{}, Peers: map[machine.NodeID]string{2: "x:1"}})
		require.NoError(t, err)
		node.welcome(&script{Reader: bytes.NewReader(sent)})
		require.NoError(t, node.Close())
	})
}

// FuzzFrames reads any bytes as frames. Memory is bounded by what came, and what
// was read is the same when it is written again.
func FuzzFrames(f *testing.F) {
	f.Add(append(frame("a"), frame("bc")...))
	f.Add(frame("a")[:5])
	f.Fuzz(func(t *testing.T, sent []byte) {
		r := newFrameReader(bytes.NewReader(sent))
		var again []byte
		for {
			payload, err := r.next()
			if err != nil {
				break
			}
			again = append(again, frame(string(payload))...)
		}
		require.True(t, bytes.HasPrefix(sent, again))
		require.LessOrEqual(t, len(r.buffer), max(readSize, 2*len(sent)))
	})
}

// discard is a Handler that ignores everything.
type discard struct{}

func (discard) Message(machine.NodeID, uint64, []byte)      {}
func (discard) Part(machine.NodeID, uint64, []byte, []byte) {}
func (discard) Serve(_ string, conn net.Conn)               { conn.Close() }

// nowhere is a Network without other hosts.
type nowhere struct{ Network }

func (nowhere) Dial(ctx context.Context, _ string) (net.Conn, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// script is a connection whose other end has already sent everything.
type script struct {
	io.Reader
	closed atomic.Bool
}

func (s *script) Read(b []byte) (int, error) {
	if s.closed.Load() {
		return 0, os.ErrClosed
	}
	return s.Reader.Read(b)
}
func (s *script) Write(b []byte) (int, error)      { return len(b), nil }
func (s *script) Close() error                     { s.closed.Store(true); return nil }
func (s *script) LocalAddr() net.Addr              { return &net.TCPAddr{} }
func (s *script) RemoteAddr() net.Addr             { return &net.TCPAddr{} }
func (s *script) SetDeadline(time.Time) error      { return nil }
func (s *script) SetReadDeadline(time.Time) error  { return nil }
func (s *script) SetWriteDeadline(time.Time) error { return nil }

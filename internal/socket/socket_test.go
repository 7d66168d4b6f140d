package socket

import (
	"bytes"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAWrappedConnectionBehavesLikeTCP(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	dialed, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	defer dialed.Close()
	accepted, err := l.Accept()
	require.NoError(t, err)
	a, b := Wrap(dialed), Wrap(accepted)

	require.NoError(t, dialed.(*net.TCPConn).SetWriteBuffer(8<<10)) // so that writes are partial
	piece := bytes.Repeat([]byte("0123456"), 15_000)
	go func() {
		for range 3 {
			n, err := a.Write(piece)
			assert.NoError(t, err)
			assert.Len(t, piece, n)
		}
		assert.NoError(t, a.(interface{ CloseWrite() error }).CloseWrite())
	}()
	got, err := io.ReadAll(b)
	require.NoError(t, err)
	require.True(t, bytes.Equal(bytes.Repeat(piece, 3), got))

	require.NoError(t, a.SetReadDeadline(time.Now().Add(time.Millisecond)))
	_, err = a.Read(got)
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	require.NoError(t, b.Close())
	_, err = b.Read(got)
	require.ErrorIs(t, err, net.ErrClosed)
	_, err = a.Write(piece)
	require.ErrorAs(t, err, new(*os.SyscallError), "a write after CloseWrite")
}

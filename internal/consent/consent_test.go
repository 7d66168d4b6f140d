package consent

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyLoopbackNeedsNoConsent(t *testing.T) {
	for _, listen := range []string{"", "localhost:1", "127.0.0.1:1", "127.8.0.3:1", "[::1]:1"} {
		require.NoError(t, Check(listen, Certificates), listen)
	}
	for _, listen := range []string{":1", "0.0.0.0:1", "[::]:1", "192.0.2.1:1", "node1:1", "localhost.example:1"} {
		err := Check(listen, Certificates)
		require.ErrorIs(t, err, ErrOpen, listen)
		require.ErrorContains(t, err, "tenet cert")
		require.ErrorContains(t, err, "flag -insecure")
	}
	require.ErrorIs(t, CheckBound(&net.TCPAddr{IP: net.IPv6zero, Port: 1}, Certificates), ErrOpen)
	require.NoError(t, CheckBound(&net.UnixAddr{Name: "socket"}, Certificates))
}

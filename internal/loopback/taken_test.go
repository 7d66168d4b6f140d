//go:build extended

package loopback

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAPortInUseIsSkipped(t *testing.T) {
	taken, err := Addresses(1)
	require.NoError(t, err)
	listener, err := net.Listen("tcp", taken[0])
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, listener.Close()) })

	tried.Add(-1) // the next call begins with the same port
	next, err := Addresses(1)
	require.NoError(t, err)
	require.NotEqual(t, taken, next)
}

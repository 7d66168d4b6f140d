package main

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/selftest/release7"
	"github.com/tenet-go/tenet/replicated"
)

func TestNodeFinalize(t *testing.T) {
	dir := disktest.New(1).Folder()
	start := func() (_ *replicated.Node, address string) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		address = l.Addr().String()
		n, err := replicated.Start(t.Context(), new(sum), replicated.Config{
			ID: 1, Folder: dir, Peers: replicated.Peers{1: address}, SegmentBytes: 1 << 16, Network: given{transport.TCP, l},
		})
		require.NoError(t, err)
		require.NoError(t, n.Read(t.Context(), func() {}))
		return n, address
	}
	n, _ := start()
	require.NoError(t, n.Close(t.Context()))
	release7.Backdate(t, dir)
	n, address := start()
	defer func() { require.NoError(t, n.Close(t.Context())) }()

	require.Contains(t, do(t, "node", "status", address), `note: the upgrade of Tenet is not final`)
	for range 2 {
		require.Equal(t, "the upgrade is final\n", do(t, "node", "finalize", address))
		require.NotContains(t, do(t, "node", "status", address), "not final")
	}
}

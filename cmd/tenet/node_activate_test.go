package main

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/replicated"
)

type secondSum struct{ sum }

func (*secondSum) ApplicationVersion() uint64 { return 2 }

func TestNodeActivate(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address := l.Addr().String()
	n, err := replicated.Start(t.Context(), new(secondSum), replicated.Config{
		ID: 1, Dir: t.TempDir(), Peers: replicated.Peers{1: address}, SegmentBytes: 1 << 16, Network: given{transport.TCP, l},
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close(t.Context())) }()
	active := func() uint64 {
		s, err := n.Status()
		require.NoError(t, err)
		return s.RequiredVersion
	}

	for want, arguments := range map[string][]string{
		"node 1 runs version 2":           {"3", address},
		"expected a number of at least 1": {address, "2"},
		`the version is "v2"`:             {"v2", address},
	} {
		code, _, errs := tenet(t, "", append([]string{"node", "activate"}, arguments...)...)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, want)
	}
	require.Zero(t, active())

	for range 2 {
		require.Equal(t, "version 2 or a higher one is active\n", do(t, "node", "activate", "2", address))
		require.Equal(t, uint64(2), active())
	}
}

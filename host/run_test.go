package host_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

func TestAGroupRunsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, g, app := start(t, config(transporttest.NewLocal(1), disktest.New(1).Folder(), 1), 7)
		require.True(t, g.Request(1, register.Put{Value: 1}))
		synctest.Wait() // the group has appended
		again := host.GroupConfig{ID: 7, Protocol: register.Protocol{}, Codec: register.Codec{}}
		_, err := h.Recover(again)
		require.ErrorIs(t, err, host.ErrRunning)
		require.EqualError(t, err, "host: group 7 already runs on this host")
		require.ErrorIs(t, g.Start(app), host.ErrRunning)
		require.NoError(t, g.Err())

		second, err := h.Recover(host.GroupConfig{ID: 8, Protocol: register.Protocol{}, Codec: register.Codec{}})
		require.NoError(t, err)
		second.Close() // it has not started

		g.Close()
		require.EqualError(t, g.Err(), "host: group 7 was closed")
		require.EqualError(t, g.Look(t.Context(), nil), "host: group 7 was closed")
		_, err = h.Recover(again)
		require.ErrorIs(t, err, host.ErrClosed)
		require.EqualError(t, err, "host: group 7 was closed: reopen the host to start it again")

		require.NoError(t, h.Close())
		_, err = h.Recover(again)
		require.ErrorIs(t, err, host.ErrClosed)
		require.EqualError(t, err, "host: closed")
		require.EqualError(t, g.Look(t.Context(), nil), "host: closed")
	})
}

func TestAHostWithPeersListens(t *testing.T) {
	c := config(transporttest.NewLocal(1), disktest.New(1).Folder(), 1)
	c.Listen = ""
	_, err := host.Open(c)
	require.ErrorContains(t, err, `Listen is not set, expected the address at which peers reach this node, such as "node1:1"`)

	c.Peers = map[machine.NodeID]string{1: "node1:1"}
	h, err := host.Open(c)
	require.NoError(t, err)
	require.NoError(t, h.Close())
}

func TestErrorsNameTheFolder(t *testing.T) {
	for _, file := range []string{"IDENTITY", "PEERS"} {
		t.Run(file, func(t *testing.T) {
			dir := t.TempDir()
			c := host.Config{ID: 1, Cluster: "test", Dir: dir, SegmentBytes: 1 << 20}
			h, err := host.Open(c)
			require.NoError(t, err)
			require.NoError(t, h.Close())
			require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte("{"), 0o600))
			require.NoError(t, os.WriteFile(filepath.Join(dir, file+".copy"), []byte("{"), 0o600))
			_, err = host.Open(c)
			require.ErrorContains(t, err, dir)
			require.ErrorContains(t, err, "the file "+file)
		})
	}
}

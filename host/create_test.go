package host

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

func nodeOne(dir string) Config {
	return Config{ID: 1, Cluster: "test", Dir: dir, Listen: "127.0.0.1:0", Peers: map[machine.NodeID]string{2: "two:1"}, SegmentBytes: 1 << 16}
}

func reopen(t *testing.T, c Config) Identity {
	t.Helper()
	h, err := Open(c)
	require.NoError(t, err)
	require.NoError(t, h.Close())
	return h.Identity()
}

func TestNoNodeStartsInAnUnfinishedFolder(t *testing.T) {
	c := nodeOne(t.TempDir())
	damaged := errors.New("the backup is damaged")
	require.ErrorIs(t, Create(c, "A", func(*Host) error { return damaged }), damaged)
	_, err := Open(c)
	require.ErrorIs(t, err, ErrUnfinished)

	require.NoError(t, Create(c, "B", func(*Host) error { return nil }), "it may be called again")
	id := reopen(t, c)
	require.Equal(t, "B", id.Origin)
	require.Equal(t, []machine.NodeID{1, 2}, id.Nodes)
	require.ErrorContains(t, Create(c, "C", nil), `already holds node 1 of cluster "test"`)
}

func TestALogWithoutIdentityIsNoNewNode(t *testing.T) {
	c := nodeOne(t.TempDir())
	reopen(t, c)
	require.NoError(t, os.Remove(filepath.Join(c.Dir, layout.IdentityFile)))
	require.NoError(t, os.Remove(filepath.Join(c.Dir, layout.IdentityFile+metafile.CopySuffix)))
	_, err := Open(c)
	require.ErrorContains(t, err, "but no file IDENTITY")
}

func TestOfflineMakesNoFolder(t *testing.T) {
	c := Config{Dir: filepath.Join(t.TempDir(), "mistyped"), Offline: true}
	_, err := Open(c)
	require.ErrorIs(t, err, fs.ErrNotExist)
	require.NoDirExists(t, c.Dir)
}

func TestAdoptWantsTheRightNode(t *testing.T) {
	c := nodeOne(t.TempDir())
	c.creation.Mode = creation.AtOnce
	before := reopen(t, c)
	other := c
	other.ID = 3
	require.ErrorIs(t, Adopt(other), ErrIdentity)
	require.Equal(t, before, reopen(t, c))

	c.Peers = nil
	require.NoError(t, Adopt(c))
	after := reopen(t, c)
	require.Equal(t, []machine.NodeID{1}, after.Nodes)
	require.NotEmpty(t, after.Origin)
}

func TestHostsOfDifferentOriginsRefuseEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		c := nodeOne("")
		c.Folder, c.Listen, c.Network = disktest.New(1).Folder(), ":1", network.Host("one")
		require.NoError(t, Create(c, "A", func(*Host) error { return nil }))
		two, err := Open(Config{
			ID: 2, Cluster: "test", Folder: disktest.New(2).Folder(), Listen: ":1", Peers: map[machine.NodeID]string{1: "one:1"},
			SegmentBytes: 1 << 16, Network: network.Host("two"), creation: creation.Rule{Mode: creation.AtOnce},
		})
		require.NoError(t, err)
		one := running(t, c)
		time.Sleep(5 * time.Second) // virtual
		require.ErrorIs(t, two.Peers()[1].LastError, transport.OtherOrigin)
		require.False(t, two.Peers()[1].Connected)
		require.NoError(t, one.Close())
		require.NoError(t, two.Close())
	})
}

package host

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// simulated describes a node with an empty disk.
func simulated(network *transporttest.Net, id machine.NodeID, nodes ...machine.NodeID) Config {
	c := Config{
		ID: id, Cluster: "test", Listen: ":1", Peers: map[machine.NodeID]string{}, Dynamic: true, SegmentBytes: 1 << 12,
		Folder: disktest.New(1).Folder(), Network: network.Host(fmt.Sprint("node", id)),
	}
	for _, n := range nodes {
		c.Peers[n] = fmt.Sprintf("node%d:1", n)
	}
	return c
}

func running(t *testing.T, c Config) *Host {
	t.Helper()
	h, err := Open(c)
	require.NoError(t, err)
	t.Cleanup(func() { _ = h.Close() }) // some tests make it fail
	return h
}

func TestARefusedFirstStartStoresNothing(t *testing.T) {
	for want, mistake := range map[string]func(*Config){
		"missing port":           func(c *Config) { c.Peers[1] = "node1" },
		`"node2:"`:               func(c *Config) { c.Peers[2] = "node2:" },
		"invalid port":           func(c *Config) { c.Peers[2] = "node2:70000" },
		"node 0":                 func(c *Config) { c.Peers[0] = "node0:1" },
		"both have the address":  func(c *Config) { c.Peers[2] = c.Peers[1] },
		"listening at :2":        func(c *Config) { c.Listen = ":2" },
		"cluster name":           func(c *Config) { c.Cluster = "" },
		"SegmentBytes is 64":     func(c *Config) { c.SegmentBytes = 64 },
		"StallTimeout is 2µs":    func(c *Config) { c.StallTimeout = 2000 },
		"Config.TLS":             func(c *Config) { c.TLS = &transport.TLS{Cert: "none", Key: "none", CA: "none"} },
		"Config.Settings":        func(c *Config) { c.Settings = strings.Repeat("x", 1020) },
		"expected a unique name": func(c *Config) { c.Shared = []Setting{{Name: "a"}, {Name: "a"}} },
		"bytes as JSON":          func(c *Config) { c.Shared = []Setting{{Name: strings.Repeat("x", 1024)}} },
		"first nodes are [1]": func(c *Config) {
			c.Check = func(id Identity) error { return fmt.Errorf("first nodes are %v", id.Nodes) }
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := simulated(transporttest.NewLocal(1), 1, 1)
			taken, err := c.Network.Listen(":2")
			require.NoError(t, err)
			defer taken.Close()
			mistake(&c)
			_, err = Open(c)
			require.ErrorContains(t, err, want)
			names, _ := c.Folder.Names()
			subs, _ := c.Folder.Subs()
			require.Empty(t, append(names, subs...), want)
		})
	}
}

// Release 20c9781 ran with these.
func TestOddConfigurationsStillStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := simulated(transporttest.NewLocal(1), 1, 1, 2, 3)
		c.Peers[2], c.Peers[3], c.StallTimeout = "down:1", "down:1", 500*time.Microsecond
		c.creation.Mode = creation.AtOnce
		reopen(t, c)
		c.Peers[1], c.Peers[2] = "node1", "gone:"
		reopen(t, c)
	})
}

func TestForeignDirectoriesAreLeftAlone(t *testing.T) {
	for sub, refused := range map[string]bool{
		"member/wal": true, "blobs-1": true, "log": false, "log/old": false, "lost+found": false, ".snapshot": false,
		"state": false, "member/photos": false, "SETTINGS": false, // of the application itself
	} {
		dir := t.TempDir()
		require.NoError(t, os.MkdirAll(filepath.Join(dir, sub), 0o700))
		h, err := Open(Config{ID: 1, Cluster: "test", Dir: dir, SegmentBytes: 1 << 12})
		if !refused {
			require.NoError(t, err, sub)
			require.NoError(t, h.Close())
			continue
		}
		require.ErrorContains(t, err, "but no file IDENTITY")
		entries, _ := os.ReadDir(dir)
		require.Len(t, entries, 1)
	}
}

func TestStoredSettings(t *testing.T) {
	long := strings.Repeat("x", 2000)
	for name, test := range map[string]struct {
		first, then Config
		want        string
	}{
		"changed":    {Config{Shared: []Setting{{"a", "1", false}}}, Config{Shared: []Setting{{"a", "2", false}}}, "a is 1 in the data directory, but 2 in"},
		"long":       {Config{Shared: []Setting{{"a", long + "1", false}}}, Config{Shared: []Setting{{"a", long + "2", false}}}, "(hash "},
		"binary":     {Config{Shared: []Setting{{"a", "\xff", false}}}, Config{Shared: []Setting{{"a", "\xff", false}}}, ""},
		"changeable": {Config{Shared: []Setting{{"a", "1", true}}}, Config{Shared: []Setting{{"a", "2", true}}}, ""},
		"added":      {Config{}, Config{Shared: []Setting{{"a", "2", false}}}, ""},
		"renamed":    {Config{Application: "counter"}, Config{Application: "kv"}, "application is counter in the data directory, but kv"},
		"named":      {Config{}, Config{Application: "kv"}, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := simulated(transporttest.NewLocal(1), 1, 1)
			c.Shared, c.Application = test.first.Shared, test.first.Application
			reopen(t, c)
			c.Shared, c.Application = test.then.Shared, test.then.Application
			if test.want != "" {
				_, err := Open(c)
				require.ErrorIs(t, err, ErrSettings, name)
				require.ErrorContains(t, err, test.want)
				require.NoError(t, metafile.Remove(c.Folder, layout.SettingsFile)) // as release 20c9781 leaves it
			}
			reopen(t, c)
			want := c.node().Fixed
			stored, err := settings.Read(c.Folder)
			require.NoError(t, err)
			require.Equal(t, want, stored.Host.With(nil), name)
		})
	}
}

func TestPeersWithOtherSettingsAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		with := func(c Config, value string) Config {
			c.Shared = []Setting{{Name: "a", Value: value}}
			return c
		}
		one, second := running(t, with(simulated(network, 1, 1, 2), "right")), simulated(network, 2, 1, 2)
		two := running(t, with(second, "wrong"))
		time.Sleep(5 * time.Second) // virtual
		require.ErrorContains(t, one.lobby.Waiting(), "a is right at node 1, but wrong at node 2")
		require.NoError(t, two.Close())

		two = running(t, with(second, "right")) // it is still empty
		time.Sleep(5 * time.Second)
		require.True(t, one.Peers()[2].Connected)
		require.NoError(t, two.Close())
		_, err := Open(with(second, "wrong"))
		require.ErrorIs(t, err, ErrSettings)

		joins := with(simulated(network, 3, 1, 3), "wrong")
		joins.Join = true
		_, err = Open(joins)
		require.ErrorIs(t, err, ErrSettings)
	})
}

func TestSettingsAreStoredOnceAPeerAgrees(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		c := simulated(network, 1, 1, 2)
		c.Shared = []Setting{{Name: "a", Value: "1"}}
		h := running(t, c)
		require.NoError(t, h.Require(7, Setting{Name: "b", Value: "2"}))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		require.ErrorIs(t, h.Confirm(ctx, 7), context.DeadlineExceeded)

		peer := running(t, simulated(network, 2, 1, 2))
		require.NoError(t, peer.Require(7, Setting{Name: "b", Value: "2"}))
		require.NoError(t, h.Confirm(t.Context(), 7))
		require.Equal(t, map[string]string{"a": "1", "group 7: b": "2"}, h.Settings())
		require.NoError(t, h.ForgetSetting("group 7: b"))
		require.ErrorContains(t, h.ForgetSetting("group 7: b"), `expected one of ["a"]`)
	})
}

func overwrite(t *testing.T, folder disk.Folder, name string, content []byte) {
	t.Helper()
	require.NoError(t, metafile.WritePlain(folder, name, content))
}

func TestMetadataIsRestoredAtTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		c := simulated(network, 1, 1, 2)
		c.Application = "test" // so that it has settings
		one, two := running(t, c), running(t, simulated(network, 2, 1, 2))
		time.Sleep(time.Second) // virtual: they meet
		require.NoError(t, two.Close())
		require.NoError(t, one.DestroyGroup(9)) // so that it has a catalog
		require.NoError(t, one.Close())
		want, err := identity.Read(c.Folder)
		require.NoError(t, err)
		require.True(t, want.HasCatalog)
		for _, name := range layout.MetadataFiles() {
			good, err := metafile.ReadPlain(c.Folder, name)
			require.NoError(t, err)
			for _, harm := range []func(){
				func() { overwrite(t, c.Folder, name, []byte(strings.Replace(string(good), `"`, `"1`, 1))) },
				func() { overwrite(t, c.Folder, name+metafile.CopySuffix, nil) },
				func() { require.NoError(t, c.Folder.Remove(name)) },
				func() { // as release 20c9781 wrote it
					text, _ := layout.Read(c.Folder, name)
					overwrite(t, c.Folder, name, text)
					require.NoError(t, c.Folder.Remove(name+metafile.CopySuffix))
				},
			} {
				harm()
				h := running(t, c)
				require.NoError(t, h.Close())
				require.Equal(t, want, h.identity)
				for _, file := range []string{name, name + metafile.CopySuffix} {
					content, _ := metafile.ReadPlain(c.Folder, file)
					require.Equal(t, string(good), string(content), file)
				}
			}
		}
	})
}

package server

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/roster"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// newNamedDisks starts three founders.
func newNamedDisks(t *testing.T) *disks {
	c := newDisks(t, 3)
	var starting sync.WaitGroup
	for i := range c.configs {
		config := &c.configs[i]
		config.Listen, config.Node.Naming = config.Endpoints[config.Node.ID], replicated.Naming{
			Name: fmt.Sprint("kv-", i), Advertise: config.Node.Peers[config.Node.ID],
			Seeds: []string{"node1:2380"}, Founders: []string{"kv-0", "kv-1", "kv-2"},
		}
		config.Endpoints, config.Node.ID, config.Node.Peers = nil, 0, nil
		starting.Go(func() { assert.NoError(t, c.try(i)) })
	}
	starting.Wait()
	return c
}

func TestARemovedNamedServerRejoins(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), newNamedDisks(t)
	conn := c.dial(c.servers[0])
	awaitMembers := func(want ...string) {
		require.EventuallyWithT(t, func(t *assert.CollectT) {
			list, err := conn.MemberList(ctx)
			require.NoError(t, err)
			var got []string
			for _, m := range list.Members {
				got = append(got, fmt.Sprint(m.Name, m.ClientURLs))
			}
			require.ElementsMatch(t, want, got)
		}, time.Minute, 20*time.Millisecond)
	}
	awaitMembers("kv-0[http://node1:2379]", "kv-1[http://node2:2379]", "kv-2[http://node3:2379]")
	c.fill(2, "before")

	removed := c.servers[2].config.Node.ID
	require.NoError(t, c.servers[0].node.Remove(ctx, removed))
	require.ErrorIs(t, c.servers[2].Wait(within(t, time.Minute)), replicated.ErrRemoved)
	must(conn.Delete(ctx, "before0"))
	revision := c.fill(0, "after")

	c.configs[2].ClientURLs = []string{"http://moved:2379"}
	c.start(2)
	awaitMembers("kv-0[http://node1:2379]", "kv-1[http://node2:2379]", "kv-2[http://moved:2379]")
	require.Equal(t, c.hash(0, revision), c.hash(2, revision))
	require.Empty(t, c.servers[0].meta.Table().Get(memberKey(removed)))
}

// contents returns the files of a directory, by name.
func contents(dir string) map[string]string {
	files := map[string]string{}
	for _, entry := range must(os.ReadDir(dir)) {
		files[entry.Name()] = string(must(os.ReadFile(filepath.Join(dir, entry.Name()))))
	}
	return files
}

// rejectOldCopy leaves server 2 stopped, after a start on an old copy of its data directory.
func rejectOldCopy(t *testing.T) (c *disks, dir string, revision int64) {
	c = newNamedDisks(t)
	for i := range c.configs {
		require.NoError(t, c.servers[i].Ready(within(t, time.Minute)))
	}
	c.fill(0, "before")
	c.stop(2)
	dir = filepath.Join(t.TempDir(), "copy")
	require.NoError(t, os.CopyFS(dir, os.DirFS(c.configs[2].Node.Dir)))
	c.start(2)
	revision = c.fill(2, "after")
	require.NoError(t, c.servers[2].Ready(t.Context()))
	c.stop(2) // with a last report of its log

	c.configs[2].Node.Dir = dir
	require.ErrorIs(t, c.try(2), host.ErrRejected)
	c.servers[2] = nil
	return c, dir, revision
}

func TestTheDatabaseOfAnOldCopyIsSetAside(t *testing.T) {
	t.Parallel()
	c, dir, revision := rejectOldCopy(t)
	// Pebble rewrites some files when it opens, so a further one stands for the data.
	database := filepath.Join(dir, storeDir)
	require.NoError(t, os.WriteFile(filepath.Join(database, "marker"), nil, 0o600))

	c.start(2)
	require.Equal(t, c.hash(0, revision), c.hash(2, revision))
	require.Len(t, must(filepath.Glob(database+".*.aside/marker")), 1)
	require.NoFileExists(t, filepath.Join(database, "marker"))
}

// withDatabase stands for a server that ends when it has decided to set its files aside.
type withDatabase struct{ *client.Service }

func (withDatabase) SetsDatabaseAside(private.Key) {}

func TestAnInterruptedStartStillSetsTheDatabaseAside(t *testing.T) {
	t.Parallel()
	c, dir, revision := rejectOldCopy(t)
	_, err := replicated.Start(within(t, time.Minute), withDatabase{client.NewService()}, c.configs[2].Node)
	require.ErrorIs(t, err, roster.ErrAsidePending)
	database := filepath.Join(dir, storeDir)
	want := contents(database)

	unlock := must(must(disk.OS(database)).Lock())
	require.ErrorIs(t, c.try(2), disk.ErrLocked, "the last process has not closed the database")
	require.NoError(t, unlock())
	require.Empty(t, must(filepath.Glob(database+".*.aside")))

	// A start ends between the two renames. After a crash, the next database exists.
	seeds := c.configs[2].Node.Naming.Seeds
	c.configs[2].Node.Naming.Seeds = nil
	require.ErrorContains(t, c.try(2), "seeds")
	c.configs[2].Node.Naming.Seeds = seeds
	require.NoError(t, os.MkdirAll(database, 0o700))

	c.start(2)
	require.Equal(t, c.hash(0, revision), c.hash(2, revision))
	aside := must(filepath.Glob(database + ".*.aside"))
	require.Len(t, aside, 1)
	require.True(t, assert.ObjectsAreEqual(want, contents(aside[0])), "the database has changed")
	require.FileExists(t, filepath.Join(dir, "IDENTITY"+aside[0][len(database):]), "all files have one suffix")
}

func TestANamedServerTakesNoEndpoints(t *testing.T) {
	c := Config{Endpoints: replicated.Peers{1: "node1:2379"}, Node: replicated.Config{Naming: replicated.Naming{Name: "a"}}}
	require.ErrorContains(t, c.complete(), "--client-listen")
}

//go:build extended

package replicatedtest_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func imageOf(t *testing.T, folder disk.Folder) corrupt.Image {
	image, err := corrupt.Read(folder)
	require.NoError(t, err)
	return image
}

// diskSnapshot copies a disk while its node is idle.
func diskSnapshot(t *testing.T, from *disktest.Disk, seed uint64) *disktest.Disk {
	synctest.Wait()
	to := disktest.New(seed)
	require.NoError(t, imageOf(t, from.Folder()).Write(to.Folder()))
	return to
}

func (a *database) diskSnapshot() *database {
	committed := a.copyOf(&a.committed)
	return &database{committed: committed, open: committed.count}
}

// stagingOf returns the configuration of a copy of node 2.
func stagingOf(c *replicatedtest.Cluster, folder disk.Folder) replicated.Config {
	config := c.ConfigOf(2)
	config.Cluster, config.Folder = "staging", folder
	config.Network, config.Peers = c.Network.Host("s2"), replicated.Peers{2: "s2:7000"}
	return config
}

func startCounting(t *testing.T, app *database, config replicated.Config, want string) *replicated.Node {
	n, err := replicated.Start(soon(t), app, config)
	require.NoError(t, err)
	result, err := n.Do(soon(t), "")
	require.NoError(t, err)
	require.Equal(t, want, result)
	return n
}

func TestADetachedCopyIsAClusterOfItsOwn(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		count(t, c.Node(1), 2, pad)
		require.NoError(t, c.Node(1).Add(soon(t), c.Join())) // which puts addresses into the log
		count(t, c.Node(1), 1, "")
		config := stagingOf(c, diskSnapshot(t, c.Disk(2), 1).Folder())
		app := all[2].diskSnapshot()
		require.NoError(t, replicated.Detach(config, "tenet"))

		original, err := host.ReadIdentity(c.Disk(2).Folder())
		require.NoError(t, err)
		detached, err := host.ReadIdentity(config.Folder)
		require.NoError(t, err)
		require.NotEqual(t, original.Folder, detached.Folder)

		first := startCounting(t, app, config, "4")
		joining := config
		joining.ID, joining.Join, joining.Peers = 1, true, replicated.Peers{1: "s1:7000", 2: "s2:7000"}
		joining.Folder, joining.Network = disktest.New(2).Folder(), c.Network.Host("s1")
		second, err := replicated.Start(soon(t), &database{}, joining)
		require.NoError(t, err)
		require.NoError(t, first.Add(soon(t), replicated.Member{ID: 1, Address: "s1:7000"}))
		require.NoError(t, first.Close(t.Context()))

		// A script that runs before each start must not split the new cluster.
		require.NoError(t, replicated.Detach(config, "tenet"))
		first = startCounting(t, app, config, "5")
		require.Len(t, first.Members(), 2)
		require.NoError(t, errors.Join(first.Close(t.Context()), second.Close(t.Context())))
		for name, content := range imageOf(t, config.Folder) {
			if !strings.Contains(name, "/") {
				require.NotContains(t, string(content), replicatedtest.Host(3), name)
			}
		}
		requireCount(t, c, 2, 3)
	})
}

func TestDetachRefusesWithoutAChange(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, _ databases) {
		count(t, c.Node(1), 1, "")
		config := stagingOf(c, c.Disk(2).Folder())
		require.ErrorIs(t, replicated.Detach(config, "tenet"), disk.ErrLocked)
		c.Stop(2)
		require.ErrorIs(t, replicated.Detach(config, "orders"), host.ErrIdentity)
		config.Cluster = "tenet"
		require.ErrorContains(t, replicated.Detach(config, "tenet"), "differs from")
		require.ErrorIs(t, replicated.Detach(config, "orders"), host.ErrIdentity, "it has this name, but was not detached")
		c.Start(2)
		count(t, c.Node(1), 1, "")
		requireCount(t, c, 2, 2)
	})
}

// failingFolder loses power at one of its syncs or renames.
type failingFolder struct {
	disk.Folder
	step func()
}

func (f failingFolder) Sync() error {
	f.step()
	return f.Folder.Sync()
}

func (f failingFolder) Rename(from, to string) error {
	f.step()
	return f.Folder.Rename(from, to)
}

func (f failingFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return failingFolder{sub, f.step}, err
}

func TestAnInterruptedDetachIsRepeated(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		require.NoError(t, c.Node(1).Add(soon(t), c.Join()))
		count(t, c.Node(1), 2, "")
		unfinished := 0
		for fatal, steps := 1, 1; fatal <= steps+1; fatal++ {
			copied := diskSnapshot(t, c.Disk(2), uint64(fatal))
			steps = 0
			_ = replicated.Detach(stagingOf(c, failingFolder{copied.Folder(), func() { // it usually fails
				if steps++; steps == fatal {
					copied.Crash()
				}
			}}), "tenet")

			config := stagingOf(c, copied.Folder())
			if _, err := replicated.Inspect(config); errors.Is(err, host.ErrUnfinished) {
				unfinished++
			}
			require.NoError(t, replicated.Detach(config, "tenet"))
			n := startCounting(t, all[2].diskSnapshot(), config, "3")
			require.Len(t, n.Members(), 1)
			require.NoError(t, n.Close(t.Context()))
		}
		require.Positive(t, unfinished)
	})
}

// The copy has the seeds of the original by mistake, besides its own.
func TestADetachedCopyOfANamedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		start := func(cluster, name string, app *database, d *disktest.Disk, founders ...string) *replicated.Node {
			n, err := replicated.Start(soon(t), app, replicated.Config{
				Cluster: cluster, Folder: d.Folder(), Network: network.Host(name), Logger: slog.New(slog.DiscardHandler), SegmentBytes: 1 << 18,
				Naming: replicated.Naming{
					Name: name, Advertise: name + ":7000", Seeds: []string{"p0:7000", "s0:7000"}, Founders: founders,
				},
			})
			require.NoError(t, err)
			t.Cleanup(func() { _ = n.Close(t.Context()) }) // the context has ended
			return n
		}
		production := start("", "p0", &database{}, disktest.New(1), "p0")
		original, app := disktest.New(2), &database{}
		start("", "p1", app, original, "p0")
		time.Sleep(10 * time.Second) // virtual: it joins
		count(t, production, 2, "")

		copied := diskSnapshot(t, original, 3)
		require.NoError(t, replicated.Detach(replicated.Config{Cluster: "staging", Folder: copied.Folder()}, "tenet"))
		require.NotContains(t, imageOf(t, copied.Folder()), "roster/NODE")
		founders := []string{"s0", "s1", "s2"}
		staging := start("staging", "s0", app.diskSnapshot(), copied, founders...)
		for i := 1; i <= 2; i++ {
			staging = start("staging", fmt.Sprint("s", i), &database{}, disktest.New(4), founders...)
		}
		time.Sleep(time.Minute)

		for n, members := range map[*replicated.Node]int{production: 2, staging: 3} {
			result, err := n.Do(soon(t), "")
			require.NoError(t, err)
			require.Equal(t, "3", result)
			require.Len(t, n.Members(), members)
		}
	})
}

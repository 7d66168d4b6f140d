//go:build extended

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/snapshot"
	"go.uber.org/zap"
)

// namedProcess is a server that "serve --name" starts, like a pod of the manifest
// in deploy/. Its seeds are addresses, and it uses no TLS.
type namedProcess struct {
	*program
	name, dir              string
	peer, clients, monitor string // addresses
	founders, seeds        string
	// listen is where the peer port listens, if a relay has the address peer.
	listen string
}

// planNamed describes servers of which the first few are the founders, and starts nothing.
func planNamed(t *testing.T, founders, size int) (all []*namedProcess) {
	var names, seeds []string
	for i := range size {
		n := &namedProcess{
			name:    fmt.Sprint("n", i),
			dir:     filepath.Join(t.TempDir(), "node"),
			peer:    unusedAddress(t),
			clients: unusedAddress(t),
			monitor: unusedAddress(t),
		}
		// Cleanups run in reverse order, so the process ends before its directory is removed.
		n.program = newProgram(t, n.name)
		all = append(all, n)
		names = append(names, n.name)
		seeds = append(seeds, n.peer)
	}
	for _, n := range all {
		n.founders = strings.Join(names[:founders], ",")
		n.seeds = strings.Join(seeds, ",")
	}
	return all
}

func (n *namedProcess) launch() {
	n.exec(
		"serve",
		"--name="+n.name,
		"--founders="+n.founders,
		"--seeds="+n.seeds,
		"--advertise="+n.peer,
		"--listen="+cmp.Or(n.listen, n.peer),
		"--dir="+n.dir,
		"--cluster=tenet-kv",
		"--client-listen="+n.clients,
		"--http="+n.monitor,
	)
}

// supervise starts each server that does not run, as a kubelet does, until all are ready.
func supervise(t *testing.T, servers ...*namedProcess) {
	t.Helper()
	const maxStarts = 5 // more are a crash loop
	starts := map[*namedProcess]int{}
	retryUntil(t, "the servers are ready", func(ctx context.Context) error {
		for _, n := range servers {
			if !n.running() {
				starts[n]++
				require.LessOrEqual(t, starts[n], maxStarts, "%s exits again and again", n.name)
				n.launch()
			}
		}
		for _, n := range servers {
			if _, err := fetchPage(ctx, n.monitor, "/ready"); err != nil {
				return fmt.Errorf("%s: %w", n.name, err)
			}
		}
		return nil
	})
}

// wipe kills the server, and removes its data.
func (n *namedProcess) wipe() {
	n.kill()
	require.NoError(n.t, os.RemoveAll(n.dir))
}

func (n *namedProcess) client() *clientv3.Client {
	return etcdClient(n.t, clientv3.Config{Endpoints: []string{n.clients}})
}

// requireOneStore checks that each server has a write that the first has acknowledged.
func requireOneStore(t *testing.T, key string, servers ...*namedProcess) {
	t.Helper()
	putKey(t, servers[0].client(), key)
	for _, n := range servers {
		requireKey(t, n.client(), key)
	}
}

func TestALoneFounderOnAnEmptyDiskWaitsWhileDNSFails(t *testing.T) {
	t.Parallel()
	all := planNamed(t, 1, 3)
	supervise(t, all...)
	requireOneStore(t, "a", all...)

	founder := all[0]
	founder.wipe()
	founder.peer = unusedAddress(t) // so only a lookup can lead to the others
	seeds := founder.seeds
	founder.seeds = "peers.test:2380"
	founder.launch()
	retryUntil(t, "the founder says that it waits", func(context.Context) error {
		if !strings.Contains(founder.logged(), "Is its volume mounted?") {
			return errors.New("it has not")
		}
		return nil
	})

	// If it had founded a cluster, it would keep that one.
	founder.kill()
	founder.seeds = seeds
	supervise(t, all...)
	requireKey(t, founder.client(), "a")
}

// Each server restores the same file, as an init container would.
func TestARestoreOnEveryNamedServerGivesOneCluster(t *testing.T) {
	t.Parallel()
	all := planNamed(t, 3, 3)
	supervise(t, all...)
	putKey(t, all[0].client(), "a")
	file := filepath.Join(t.TempDir(), "snapshot.db")
	_, err := snapshot.SaveWithVersion(t.Context(), zap.NewNop(), clientv3.Config{Endpoints: []string{all[0].clients}}, file)
	require.NoError(t, err)

	for _, n := range all {
		n.wipe()
		code, out := output(t.Context(), "snapshot", "restore", file, "--dir", n.dir, "--cluster", "tenet-kv")
		require.Zero(t, code, out)
	}
	supervise(t, all...)
	requireOneStore(t, "b", all...)
	requireKey(t, all[2].client(), "a")
}

// Each new server is ready before a founder is stopped, as in an instance group.
func TestAClusterMovesToServersWithOtherNames(t *testing.T) {
	t.Parallel()
	all := planNamed(t, 3, 6)
	founders, successors := all[:3], all[3:]
	supervise(t, founders...)
	putKey(t, founders[0].client(), "a")
	for i := range founders {
		supervise(t, successors[i])
		founders[i].end(syscall.SIGTERM)
	}
	requireOneStore(t, "b", successors...)
	requireKey(t, successors[2].client(), "a")
}

// One volume goes back to a snapshot, while the two other servers are healthy.
func TestANamedServerRejoinsFromAnOldCopyOfItsDisk(t *testing.T) {
	t.Parallel()
	all := planNamed(t, 3, 3)
	supervise(t, all...)
	n := all[2]
	n.kill()
	oldCopy := filepath.Join(t.TempDir(), "copy")
	require.NoError(t, os.CopyFS(oldCopy, os.DirFS(n.dir)))
	supervise(t, all...)
	requireOneStore(t, "a", all...)

	n.wipe()
	require.NoError(t, os.Rename(oldCopy, n.dir))
	supervise(t, all...)
	requireKey(t, n.client(), "a")
	// Without its vote, this write would have no majority.
	all[0].kill()
	requireOneStore(t, "b", all[1:]...)
}

// A scale-down has retained a volume. The store is deployed anew and scaled up,
// and then a founder loses its volume.
func TestAFounderIsReplacedBesideTheDiskOfAnEarlierCluster(t *testing.T) {
	t.Parallel()
	all := planNamed(t, 3, 4)
	founders, leftover := all[:3], all[3]
	supervise(t, all...)
	leftover.end(syscall.SIGTERM)
	for _, n := range founders {
		n.wipe()
	}
	supervise(t, founders...)
	putKey(t, founders[0].client(), "a")

	leftover.launch()
	retryUntil(t, "the leftover has started", func(ctx context.Context) error {
		require.True(t, leftover.running())
		_, err := fetchPage(ctx, leftover.monitor, "/live")
		return err
	})
	founders[0].wipe()
	supervise(t, founders...)
	requireKey(t, founders[0].client(), "a")
}

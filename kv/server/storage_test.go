package server

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// disks are servers with real data directories, on a simulated network.
type disks struct {
	three
	configs []Config
}

func newDisks(t *testing.T, n int) *disks {
	c := &disks{three: three{t: t, net: transporttest.NewLocal(1), servers: make([]*Server, n)}}
	peers, endpoints := replicated.Peers{}, replicated.Peers{}
	for i := range n {
		id, host := machine.NodeID(i+1), fmt.Sprint("node", i+1)
		peers[id], endpoints[id] = host+":2380", host+":2379"
		c.configs = append(c.configs, Config{Endpoints: endpoints, Cache: 1 << 20, Node: replicated.Config{
			ID: id, Dir: t.TempDir(), Peers: peers, Network: c.net.Host(host), ElectionTimeout: 200 * time.Millisecond, SegmentBytes: 1 << 20, SnapshotBytes: 32 << 10,
		}})
	}
	t.Cleanup(func() {
		for i := range n {
			c.stop(i)
		}
	})
	return c
}

func (c *disks) try(i int) (err error) {
	config := c.configs[i]
	config.Listener = must(c.net.Host(fmt.Sprint("node", i+1)).Listen(":2379"))
	if c.servers[i], err = Start(c.t.Context(), config); err != nil {
		require.NoError(c.t, config.Listener.Close())
	}
	return err
}

func (c *disks) start(all ...int) {
	for _, i := range all {
		require.NoError(c.t, c.try(i))
	}
	for _, i := range all {
		require.NoError(c.t, c.servers[i].Ready(c.t.Context()))
	}
}

func (c *disks) stop(all ...int) {
	for _, i := range all {
		if c.servers[i] != nil {
			require.NoError(c.t, c.servers[i].Close(context.Background()))
			c.servers[i] = nil
		}
	}
}

// fill writes enough to compact the log, and returns the last revision.
func (c *disks) fill(i int, prefix string) (revision int64) {
	conn := c.dial(c.servers[i])
	lease := must(conn.Grant(c.t.Context(), 3600))
	for n := range 20 {
		revision = must(conn.Put(c.t.Context(), fmt.Sprint(prefix, n%15), strings.Repeat("v", 8<<10), clientv3.WithLease(lease.ID))).Header.Revision
	}
	return revision
}

func (c *disks) hash(i int, revision int64) uint32 {
	return must(cluster{Server: c.servers[i]}.HashKV(c.t.Context(), &pb.HashKVRequest{Revision: revision})).Hash
}

func TestStoreOnDiskSurvives(t *testing.T) {
	ctx, c := t.Context(), newDisks(t, 1)
	c.configs[0].InMemory = true
	c.start(0)
	revision := c.fill(0, "a")
	want := c.hash(0, revision)
	c.stop(0)

	c.configs[0].InMemory = false // migration
	c.start(0)
	require.Equal(t, want, c.hash(0, revision))
	require.NoError(t, c.servers[0].updateMetadata(ctx, func(*meta.Table) (meta.Changes, error) { return meta.Changes{"test": "kept"}, nil }))
	revision = c.fill(0, "b")
	require.NotEqual(t, want, c.hash(0, revision))
	want = c.hash(0, revision)
	var backup bytes.Buffer
	require.NoError(t, c.servers[0].node.Backup(ctx, &backup))
	c.stop(0)

	c.configs[0].InMemory = true
	require.ErrorIs(t, c.try(0), replicated.ErrDatabase)
	c.configs[0].InMemory = false
	c.start(0)
	require.Equal(t, want, c.hash(0, revision))
	require.Equal(t, "kept", c.servers[0].meta.Table().Get("test"))
	c.stop(0)

	renumbered := func() {
		// The revisions follow a slow clock, each of whose milliseconds adds 1,000.
		time.Sleep(2 * slowdown * time.Millisecond)
		c.start(0)
		got := must(c.dial(c.servers[0]).Get(ctx, "", clientv3.WithPrefix()))
		require.Len(t, got.Kvs, 30)
		require.Greater(t, got.Header.Revision, revision+1000)
		require.Equal(t, "kept", c.servers[0].meta.Table().Get("test"))
		revision = got.Header.Revision
		c.stop(0)
	}
	require.NoError(t, replicated.Recover(c.configs[0].Node))
	renumbered()
	require.FileExists(t, filepath.Join(c.configs[0].Node.Dir, etcdGuard))

	// The backup does not overwrite a database of another cluster.
	left := c.configs[0].Node.Dir
	c.configs[0].Node.Dir = t.TempDir()
	require.NoError(t, os.Rename(filepath.Join(left, storeDir), filepath.Join(c.configs[0].Node.Dir, storeDir)))
	require.NoError(t, replicated.Restore(c.configs[0].Node, &backup))
	require.ErrorIs(t, c.try(0), replicated.ErrDatabase)
	require.NoError(t, os.RemoveAll(filepath.Join(c.configs[0].Node.Dir, storeDir)))
	renumbered()

	c.configs[0].Node.Dir = left
	require.ErrorIs(t, c.try(0), replicated.ErrDatabase)
	require.NoDirExists(t, filepath.Join(left, storeDir))
}

func TestStoresOnDiskAndInMemoryAgree(t *testing.T) {
	ctx, c := t.Context(), newDisks(t, 3)
	c.configs[1].InMemory = true
	c.start(0, 1, 2)
	whole := func(i int) uint32 { // equal only while no lease makes the time pass
		require.NoError(t, c.servers[i].catchUp(ctx))
		return must(pb.NewMaintenanceClient(c.dial(c.servers[i]).ActiveConnection()).Hash(ctx, &pb.HashRequest{})).Hash
	}
	first := must(c.dial(c.servers[0]).Put(ctx, "b", "1")).Header.Revision
	before, keys := whole(0), c.hash(0, first)
	require.Equal(t, []uint32{before, before}, []uint32{whole(1), whole(2)})
	must(c.dial(c.servers[0]).Grant(ctx, 3600))
	require.NotEqual(t, before, whole(0))
	require.Equal(t, keys, c.hash(0, first))

	revision := c.fill(0, "a")
	want := c.hash(0, revision)
	c.fill(1, "a")
	for _, lose := range []bool{false, true} {
		c.stop(2)
		if lose {
			require.NoError(t, os.RemoveAll(filepath.Join(c.configs[2].Node.Dir, storeDir)))
		}
		require.NoError(t, replicated.Repair(c.configs[2].Node))
		c.start(2)
		for i := range c.servers {
			require.Equal(t, want, c.hash(i, revision), "server %d", i+1)
		}
	}

	conn := c.dial(c.servers[0])
	last := must(conn.Delete(ctx, "a", clientv3.WithPrefix())).Header.Revision
	must(conn.Compact(ctx, last))
	read := must(conn.Txn(ctx).If(clientv3.Compare(clientv3.Version("b"), "=", 1).WithPrefix()).Then(clientv3.OpGet("", clientv3.WithPrefix())).Commit())
	require.Len(t, read.Responses[0].GetResponseRange().Kvs, 1)
	var hashes []uint32
	for _, s := range c.servers {
		require.NoError(t, s.catchUp(ctx))
		must(conn.Defragment(ctx, s.config.Listen))
		require.ErrorIs(t, failure(conn.HashKV(ctx, s.config.Listen, revision)), rpctypes.ErrCompacted)
		require.ErrorIs(t, failure(conn.HashKV(ctx, s.config.Listen, last+1)), rpctypes.ErrFutureRev)
		got := must(conn.HashKV(ctx, s.config.Listen, 0))
		require.Equal(t, []int64{last, last}, []int64{got.CompactRevision, got.HashRevision})
		hashes = append(hashes, got.Hash)
		status := must(conn.Status(ctx, s.config.Listen))
		require.True(t, 0 < status.DbSizeInUse && status.DbSizeInUse <= status.DbSize, "%v", status)
	}
	require.Equal(t, []uint32{hashes[0], hashes[0], hashes[0]}, hashes)
}

func TestStoreOnDiskIsPrivate(t *testing.T) {
	c := newDisks(t, 1)
	dir := filepath.Join(c.configs[0].Node.Dir, "new")
	c.configs[0].Node.Dir = dir
	require.NoError(t, c.try(0))
	second := c.configs[0]
	second.Listener = must(c.net.Host("other").Listen(":2379"))
	defer second.Listener.Close()
	require.ErrorIs(t, failure(Start(t.Context(), second)), disk.ErrLocked)
	if runtime.GOOS != "windows" {
		require.NoError(t, filepath.WalkDir(dir, func(name string, entry fs.DirEntry, _ error) error {
			if info, err := entry.Info(); err == nil { // the running node may have removed the file
				require.Zero(t, info.Mode()&0o077, "other users have access to %s", name)
			}
			return nil
		}))
	}
}

func TestTransactionsWithRangesReadAFrozenState(t *testing.T) {
	key, all := kv.Get(kv.Span{Key: "a"}), kv.Get(kv.Prefix("a"))
	require.False(t, hasRange(&kv.Txn{If: []kv.Condition{{Span: key.Span}}, Then: []kv.Op{key, kv.Nested(kv.Txn{Else: []kv.Op{key}})}}))
	for _, txn := range []kv.Txn{{If: []kv.Condition{{Span: all.Span}}}, {Then: []kv.Op{key, all}}, {Else: []kv.Op{all}}} {
		require.True(t, hasRange(&txn))
		require.True(t, hasRange(&kv.Txn{Then: []kv.Op{kv.Nested(txn)}}))
	}
}

func TestCorruptStoreStopsTheServer(t *testing.T) {
	c := newDisks(t, 1)
	c.start(0)
	value := make([]byte, 1000) // incompressible, so that it can be found
	rand.Read(value)
	must(c.dial(c.servers[0]).Put(t.Context(), "a", string(value)))
	c.stop(0)
	for _, name := range must(filepath.Glob(filepath.Join(c.configs[0].Node.Dir, storeDir, "*.sst"))) {
		require.NoError(t, os.WriteFile(name, bytes.Replace(must(os.ReadFile(name)), value[500:508], []byte("corrupt!"), 1), 0o600))
	}
	c.start(0)
	s := c.servers[0]
	c.servers[0] = nil
	_, err := keys{Server: s}.Range(t.Context(), &pb.RangeRequest{Key: []byte("a")})
	require.ErrorContains(t, err, "has failed")
	<-s.node.Done()
	require.ErrorContains(t, s.Wait(t.Context()), "checksum mismatch")
}

package client

import (
	"context"
	"errors"
	"maps"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// cluster is three nodes on simulated disks and a simulated network. Its three
// shards begin at "", "h" and "p".
type cluster struct {
	t       *testing.T
	log     replicated.Log
	config  Config
	peers   replicated.Peers
	network *transporttest.Net
	disks   [6]*disktest.Disk
	servers [6]*replicated.Server
	stores  [6]*Store
}

var nodes = []machine.NodeID{1, 2, 3}

// run runs f on a cluster in virtual time. ctx ends when f takes too long.
func run(t *testing.T, log replicated.Log, f func(ctx context.Context, t *testing.T, c *cluster)) {
	t.Helper()
	runWithTimeout(t, log, 0, f)
}

// runWithTimeout is run with a Config.Timeout.
func runWithTimeout(t *testing.T, log replicated.Log, timeout time.Duration, f func(ctx context.Context, t *testing.T, c *cluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, log: log, config: Config{Splits: []string{"h", "p"}, Timeout: timeout}, network: transporttest.NewLocal(1), peers: peersAt("7000", nodes...)}
		for _, id := range nodes {
			c.disks[id] = disktest.New(uint64(id))
			for _, other := range nodes {
				c.network.Delay(replicatedtest.Host(id), replicatedtest.Host(other), 500*time.Microsecond, 2*time.Millisecond)
			}
		}
		defer func() {
			for _, id := range nodes {
				c.stop(id)
			}
		}()
		for _, id := range nodes {
			c.start(id)
		}
		ctx := limited(t, 2*time.Minute)
		for _, id := range nodes {
			require.NoError(t, c.stores[id].ready(ctx))
		}
		f(ctx, t, c)
	})
}

func peersAt(port string, ids ...machine.NodeID) replicated.Peers {
	peers := replicated.Peers{}
	for _, id := range ids {
		peers[id] = replicatedtest.Host(id) + ":" + port
	}
	return peers
}

func (c *cluster) start(id machine.NodeID) {
	c.t.Helper()
	var err error
	c.servers[id], err = replicated.Open(replicated.Config{
		ID: id, Peers: maps.Clone(c.peers), Log: c.log, SegmentBytes: 1 << 18, SnapshotBytes: 4000,
		Folder: c.disks[id].Folder(), Network: c.network.Host(replicatedtest.Host(id)),
	})
	require.NoError(c.t, err)
	c.stores[id], err = Start(c.t.Context(), c.servers[id], c.config)
	require.NoError(c.t, err)
}

// stop ends a node at once, if it runs.
func (c *cluster) stop(id machine.NodeID) {
	if c.stores[id] != nil {
		_ = c.stores[id].Close(limited(c.t, 0)) // with commands on their way
		_ = c.servers[id].Close()
		c.stores[id] = nil
	}
}

// crash cuts the power of a node.
func (c *cluster) crash(id machine.NodeID) {
	c.network.Crash(replicatedtest.Host(id))
	c.disks[id].Crash()
	c.stop(id)
}

// errands returns what is left of transactions at a node.
func (c *cluster) errands(ctx context.Context, id machine.NodeID) (all []shard.Errand) {
	c.t.Helper()
	_, replicas := c.stores[id].replicas()
	for _, r := range replicas {
		require.NoError(c.t, r.catchUp(ctx))
		r.view(func(s *shard.State) { all = append(all, s.Errands()...) })
	}
	return all
}

func limited(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

// number reads a number, which is 0 if the key is not there.
func number(ctx context.Context, t *kv.Txn, key string) (int, error) {
	text, err := t.Value(ctx, key)
	if errors.Is(err, kv.ErrNotFound) {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	return strconv.Atoi(text)
}

// add adds to the numbers of keys, in their order.
func add(ctx context.Context, t *kv.Txn, n int, keys ...string) error {
	for _, key := range keys {
		old, err := number(ctx, t, key)
		if err != nil {
			return err
		}
		if err := t.Put(key, strconv.Itoa(old+n)); err != nil {
			return err
		}
	}
	return nil
}

// contents returns all keys and values.
func contents(ctx context.Context, t *testing.T, s *Store) map[string]string {
	t.Helper()
	a, err := s.Strong().Get(ctx, kv.Get(kv.Prefix("")), 0)
	require.NoError(t, err)
	all := map[string]string{}
	for _, p := range a.Results[0].Pairs {
		all[p.Key] = p.Value
	}
	return all
}

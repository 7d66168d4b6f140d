//go:build extended

package released

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var upgrade = flag.Bool("upgrade", false, "run TestRollingUpgrade, which needs git and builds the releases")

var (
	kvNode       = target{module: ".", file: "kv.go"}
	storeNode    = target{module: ".", file: "store.go"}
	countersNode = target{module: ".", file: "counters.go"}
	gossipMember = target{module: ".", file: "gossip.go"}
	feedNode     = target{module: ".", file: "feed.go"}
	tenetKV      = target{module: "kv/server", pkg: "./cmd/tenet-kv"}
	etcdClient   = target{module: "kv/server", file: "etcd.go"}
)

// An upgradeCase runs a cluster whose program is built at a release and from the
// checkout.
type upgradeCase struct {
	name   string
	from   release
	target target
	run    func(t *testing.T, old, current program)
}

var upgradeCases = []upgradeCase{
	// Cross-shard transactions cost the most CPU time. Two rounds are the minimum,
	// because a client's first may have begun under the previous leader.
	{"placed", releaseD16ed477, storeNode, upgradePlaced(5)},
	{"placed", release81f45b62, storeNode, upgradePlaced(2)},
	{"placed", release234cdcbd, storeNode, upgradePlaced(2)},
	{"placed", releaseDd5ee4ed, storeNode, upgradePlaced(2)},
	{"tenet-kv", release20c9781, tenetKV, migrateServer},
	{"tenet-kv", releaseD16ed477, tenetKV, upgradeServer},
	{"tenet-kv", release81f45b62, tenetKV, upgradeNamedServer},
	{"tenet-kv", release234cdcbd, tenetKV, upgradeNamedServer},
	{"tenet-kv", releaseDd5ee4ed, tenetKV, upgradeNamedServer},
	{"kv-raft", release20c9781, kvNode, upgradeKV("raft", replaceWithSnapshots)},
	{"kv-raft", releaseD16ed477, kvNode, upgradeKV("raft", replaceWithSnapshots)},
	{"kv-raft", release81f45b62, kvNode, upgradeKV("raft", replaceWithSnapshotsAndLogs)},
	{"kv-raft", release234cdcbd, kvNode, upgradeKV("raft", replaceWithSnapshotsAndLogs)},
	{"kv-raft", releaseDd5ee4ed, kvNode, upgradeKV("raft", replaceWithSnapshotsAndLogs)},
	{"kv-multipaxos", release20c9781, kvNode, upgradeKV("multipaxos", replaceWithSnapshots)},
	{"kv-multipaxos", releaseD16ed477, kvNode, upgradeKV("multipaxos", replaceWithSnapshots)},
	{"kv-multipaxos", release81f45b62, kvNode, upgradeKV("multipaxos", replaceWithSnapshotsAndLogs)},
	{"kv-multipaxos", release234cdcbd, kvNode, upgradeKV("multipaxos", replaceWithSnapshotsAndLogs)},
	{"kv-multipaxos", releaseDd5ee4ed, kvNode, upgradeKV("multipaxos", replaceWithSnapshotsAndLogs)},
	{"join-raft", releaseDd5ee4ed, kvNode, mixJoiners("raft")},
	{"join-multipaxos", releaseDd5ee4ed, kvNode, mixJoiners("multipaxos")},
	{"sharing", releaseDd5ee4ed, feedNode, startSharing},
	{"sharing-reused-version", releaseDd5ee4ed, feedNode, shareInReusedVersion},
	{"counters", release81f45b62, countersNode, upgradeCounters},
	{"counters", release234cdcbd, countersNode, upgradeCounters},
	{"counters", releaseDd5ee4ed, countersNode, upgradeCounters},
	{"gossip", release81f45b62, gossipMember, mixGossip("")},
	{"gossip", release234cdcbd, gossipMember, mixGossip("")},
	{"gossip", releaseDd5ee4ed, gossipMember, mixGossip("")},
	{"gossip-encrypted", release81f45b62, gossipMember, mixGossip("0123456789abcdef")},
	{"gossip-encrypted", release234cdcbd, gossipMember, mixGossip("0123456789abcdef")},
	{"gossip-encrypted", releaseDd5ee4ed, gossipMember, mixGossip("0123456789abcdef")},
}

func TestRollingUpgrade(t *testing.T) {
	if !*upgrade {
		t.Skip("run it with: go test -tags extended ./internal/selftest/released -run TestRollingUpgrade -upgrade -v")
	}
	// The cases share the checkout's programs, which must outlive each of them.
	dir := t.TempDir()
	built := map[target]program{}
	for _, c := range upgradeCases {
		t.Run(c.name+"/"+c.from.name, func(t *testing.T) {
			old := c.from.program(t, c.target)
			if _, ok := built[c.target]; !ok {
				p := checkout.build(t, c.target)
				kept := filepath.Join(dir, fmt.Sprint(len(built), ".exe"))
				require.NoError(t, os.Rename(p.path, kept))
				built[c.target] = program{p.version, kept}
			}
			current := built[c.target]
			t.Parallel() // after the builds, which would otherwise repeat each other's work
			c.run(t, old, current)
		})
	}
}

// A replacement upgrades three nodes. own is the number of snapshots that a node
// loads from its own disk.
type replacement func(c *processes, old, current program, own int)

// replaceWithSnapshots upgrades three nodes. Each restarts when it lags too far
// to catch up from the log, and receives a snapshot from one of the other two.
// So node 1 gets an old node's, and node 3, still old, a new node's.
func replaceWithSnapshots(c *processes, old, current program, own int) {
	c.rotateLeadership()
	c.restartBehind(1, graceful, current, own)
	c.restartBehind(2, kill, current, own)
	c.restartBehind(3, kill, old, own)
	c.restartBehind(3, graceful, current, own)
}

// replaceWithSnapshotsAndLogs is like replaceWithSnapshots, but only the
// transfers between different versions are snapshots. At the other two restarts,
// the node catches up from the log.
func replaceWithSnapshotsAndLogs(c *processes, old, current program, own int) {
	c.rotateLeadership()
	c.restartBehind(1, graceful, current, own)
	c.restart(2, kill, current)
	c.restartBehind(3, kill, old, own)
	c.restart(3, graceful, current)
}

func (c *processes) restartBehind(id machine.NodeID, stop func(*process) error, with program, own int) {
	c.stop(id, stop)
	c.pad(18) // logs keep 16 MiB of entries before a snapshot
	c.start(id, with)
	c.awaitSnapshots(id, own+1)
	c.rotateLeadership()
}

// restart requires that the node keeps its node ID, which a named one has drawn.
func (c *processes) restart(id machine.NodeID, stop func(*process) error, with program) {
	before := c.status(id).ID
	c.stop(id, stop)
	c.start(id, with)
	require.Equal(c, before, c.status(id).ID)
	c.rotateLeadership()
}

// replaceEach upgrades the nodes, and kills every second one to stop it. It
// calls upgraded after each.
func (c *processes) replaceEach(current program, upgraded func(machine.NodeID)) {
	c.rotateLeadership()
	for i, id := range c.peers.IDs() {
		c.restart(id, []func(*process) error{graceful, kill}[i%2], current)
		upgraded(id)
	}
}

// upgradeKV has a client whose session spans the whole upgrade, and two in each
// process: on its node, and on its version's replicated.Client.
func upgradeKV(log string, replace replacement) func(t *testing.T, old, current program) {
	return func(t *testing.T, old, current program) {
		c := newProcesses(t, 3)
		c.args = func(id machine.NodeID) []string { return []string{"--log", log, "--http", c.endpoints[id]} }
		c.startAll(old)
		registers := []loadRegister{kvRegister{client.New(c.client)}}
		for _, e := range c.localAndRemote() {
			registers = append(registers, kvRegister{client.New(e)})
		}
		c.load = startLoad(t, registers)
		c.pad(2)
		replace(c, old, current, 1)
		c.load.check(t)
	}
}

func (c *processes) localAndRemote() (all []endpoint) {
	for _, id := range c.peers.IDs() {
		all = append(all, endpoint(c.endpoints[id]+"/local"), endpoint(c.endpoints[id]+"/remote"))
	}
	return all
}

// upgradePlaced upgrades four nodes that have each shard on three. Each process
// has a client on its node, and one on its version's cluster.Client. Each
// client completes so many rounds under each leader.
func upgradePlaced(rounds int) func(t *testing.T, old, current program) {
	return func(t *testing.T, old, current program) {
		c := newProcesses(t, 4)
		c.args = func(id machine.NodeID) []string {
			return []string{"--replication-factor", "3", "--http", c.endpoints[id]}
		}
		c.startAll(old)
		var admin *cluster.Client
		c.await("a connection to the store", func(ctx context.Context) (err error) {
			admin, err = cluster.Dial(ctx, c.addresses(), replicated.ClientConfig{})
			return err
		})
		t.Cleanup(func() { _ = admin.Close(t.Context()) })
		var registers []loadRegister
		for _, e := range c.localAndRemote() {
			registers = append(registers, e)
		}
		c.load = startLoad(t, registers)
		c.load.goalRounds = rounds
		var weakKeys []string
		exercise := func() {
			c.handOff(admin)
			weakKeys = c.spreadWeakKeys(weakKeys)
		}
		exercise()
		c.replaceEach(current, func(machine.NodeID) { exercise() })
		c.load.check(t)
	}
}

// lastShard returns the shard of the key "z", once it is on three nodes.
func (c *processes) lastShard() (last cluster.ShardStatus) {
	c.await("the map", func(ctx context.Context) error {
		s, err := cluster.FetchStatus(ctx, c.peers[1], replicated.ClientConfig{})
		if err != nil {
			return err
		}
		last = s.Shards[len(s.Shards)-1]
		if len(last.Nodes) != 3 {
			return fmt.Errorf("shard %d is on the nodes %v, expected three", last.Number, last.Nodes)
		}
		return nil
	})
	return last
}

// handOff splits, moves and merges the shard of the load's key "z". Each step
// must give that key a new shard.
func (c *processes) handOff(admin *cluster.Client) {
	step := func(what string, do func(context.Context, cluster.ShardStatus) error) {
		before := c.lastShard()
		c.await(what, func(ctx context.Context) error { return do(ctx, before) })
		c.await("the result of "+what, func(context.Context) error {
			if c.lastShard().Number == before.Number {
				return fmt.Errorf("shard %d still has the key", before.Number)
			}
			return nil
		})
	}
	step("a split", func(ctx context.Context, _ cluster.ShardStatus) error { return admin.Split(ctx, "y") })
	step("a move", func(ctx context.Context, s cluster.ShardStatus) error {
		return admin.Move(ctx, "z", slices.DeleteFunc(c.peers.IDs(), func(id machine.NodeID) bool { return id == s.Nodes[0] })...)
	})
	step("a merge", func(ctx context.Context, _ cluster.ShardStatus) error { return admin.Merge(ctx, "y") })
	c.await("operations after the handoffs", c.load.progress)
}

// spreadWeakKeys writes a causal and an eventual key through each client, waits
// until all clients read these and the earlier keys, and returns them all.
func (c *processes) spreadWeakKeys(keys []string) []string {
	call := func(e endpoint, path, key string) {
		c.await(fmt.Sprint(e, path, " of ", key), func(ctx context.Context) error {
			_, err := e.post(ctx, path, key)
			return err
		})
	}
	for _, e := range c.localAndRemote() {
		key := fmt.Sprint("key", len(keys))
		call(e, "/put-weak", key)
		keys = append(keys, key)
	}
	for _, e := range c.localAndRemote() {
		for _, key := range keys {
			call(e, "/check-weak", key)
		}
	}
	return keys
}

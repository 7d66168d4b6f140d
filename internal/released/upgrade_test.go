package released

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var upgrade = flag.Bool("upgrade", false, "run TestRollingUpgrade, which needs git and builds the releases")

func TestRollingUpgrade(t *testing.T) {
	if !*upgrade {
		t.Skip("run it with: go test ./internal/released -run TestRollingUpgrade -upgrade -v")
	}
	for _, c := range []struct {
		name    string
		from    release
		module  string
		sources []string
		run     func(t *testing.T, old, current program)
	}{
		{"kv", release20c9781, ".", sources("kv.go"), upgradeKV},
		{"kv", releaseD16ed477, ".", sources("kv.go"), upgradeKV},
		{"tenet-kv", release20c9781, "kv/server", []string{"./cmd/tenet-kv"}, migrateServer},
		{"tenet-kv", releaseD16ed477, "kv/server", []string{"./cmd/tenet-kv"}, upgradeServer},
		{"placed", releaseD16ed477, ".", sources("store.go"), upgradePlaced},
	} {
		t.Run(c.name+"/"+c.from.name, func(t *testing.T) {
			old := c.from.export(t).compile(t, c.module, "build", c.sources...)
			current := checkout.compile(t, c.module, "build", c.sources...)
			t.Parallel() // after the builds, which would otherwise repeat each other's work
			c.run(t, old, current)
		})
	}
}

// sources returns the files of a program in testdata/programs.
func sources(main string) []string {
	dir := must(filepath.Abs("testdata/programs"))
	return []string{filepath.Join(dir, main), filepath.Join(dir, "serve.go")}
}

// replaceWithSnapshots upgrades three nodes. Each restarts when it lags too far
// to catch up from the log, and receives a snapshot from one of the other two.
// So node 1 gets an old node's, and node 3, still old, a new node's. own is the
// number of snapshots that a node loads from its own disk.
func (c *processes) replaceWithSnapshots(old, current program, own int) {
	c.rotateLeadership()
	for _, step := range []struct {
		id   machine.NodeID
		stop func(*process) error
		with program
	}{{1, graceful, current}, {2, kill, current}, {3, kill, old}, {3, graceful, current}} {
		c.stop(step.id, step.stop)
		c.pad(18) // logs keep 16 MiB of entries before a snapshot
		c.start(step.id, step.with)
		c.awaitSnapshots(step.id, own+1)
		c.rotateLeadership()
	}
}

// replaceEach upgrades the nodes, and kills every second one to stop it. It
// calls upgraded after each.
func (c *processes) replaceEach(current program, upgraded func(machine.NodeID)) {
	c.rotateLeadership()
	for i, id := range c.peers.IDs() {
		c.stop(id, []func(*process) error{graceful, kill}[i%2])
		c.start(id, current)
		c.rotateLeadership()
		upgraded(id)
	}
}

// upgradeKV has a client whose session spans the whole upgrade, and two in each
// process: on its node, and on its version's replicated.Client.
func upgradeKV(t *testing.T, old, current program) {
	for _, log := range []string{"raft", "multipaxos"} {
		t.Run(log, func(t *testing.T) {
			c := newProcesses(t, 3)
			c.args = func(id machine.NodeID) []string { return []string{"--log", log, "--http", c.endpoints[id]} }
			c.startAll(old)
			registers := []loadRegister{kvRegister{client.New(c.client)}}
			for _, e := range c.localAndRemote() {
				registers = append(registers, kvRegister{client.New(e)})
			}
			c.load = startLoad(t, registers)
			c.pad(2)
			c.replaceWithSnapshots(old, current, 1)
			c.load.check(t)
		})
	}
}

func (c *processes) localAndRemote() (all []endpoint) {
	for _, id := range c.peers.IDs() {
		all = append(all, endpoint(c.endpoints[id]+"/local"), endpoint(c.endpoints[id]+"/remote"))
	}
	return all
}

// servers is a cluster of tenet-kv, with a process that has an etcd client for
// each server.
type servers struct {
	*processes
	clients []endpoint
}

func startServers(t *testing.T, old program) servers {
	etcd := program{"etcd's client", checkout.goCommand(t, "kv/server", "build", sources("etcd.go")...)}
	c := servers{processes: newProcesses(t, 3)}
	c.args = func(machine.NodeID) []string { return []string{"serve", "--endpoints", c.endpoints.String()} }
	c.startAll(old)
	address := must(loopback.Addresses(1))[0]
	startProcess(t, etcd, "--http", address, c.endpoints[1], c.endpoints[2], c.endpoints[3])
	var registers []loadRegister
	for _, id := range c.peers.IDs() {
		e := endpoint(address + "/" + c.endpoints[id])
		c.clients, registers = append(c.clients, e), append(registers, e)
	}
	c.load = startLoad(t, registers)
	return c
}

// enableAuth makes all clients use one token from then on.
func (c servers) enableAuth() {
	c.await("Auth", func(ctx context.Context) error {
		_, err := c.clients[0].post(ctx, "/enable-auth", "")
		return err
	})
}

// check also requires that each server refuses what the user may not do.
func (c servers) check() {
	c.load.check(c.T)
	for _, e := range c.clients {
		_, err := e.post(c.Context(), "/read-other-key", "")
		require.ErrorContains(c, err, "permission denied")
	}
}

// upgradeServer upgrades servers on Pebble, with Auth enabled, and then moves
// them to names.
func upgradeServer(t *testing.T, old, current program) {
	c := startServers(t, old)
	c.enableAuth()
	c.replaceWithSnapshots(old, current, 0)
	c.moveToNames(current)
	c.check()
}

// moveToNames restarts each server with a name. Then one loses its disk, and
// replaces its predecessor by itself.
func (c servers) moveToNames(current program) {
	startNamed := func(id machine.NodeID) {
		c.running[id] = startProcess(c.T, current, "serve", "--dir", c.dataDir(id), "--client-listen", c.endpoints[id], "--advertise", c.peers[id],
			"--name", fmt.Sprint("kv-", id), "--founders", "kv-1,kv-2,kv-3", "--seeds", strings.Join(c.addresses(), ","), "--insecure-join")
	}
	for _, id := range c.peers.IDs() {
		c.stop(id, graceful)
		startNamed(id)
		require.Equal(c, id, c.status(id).ID)
		c.rotateLeadership()
	}
	c.stop(1, kill)
	require.NoError(c, os.RemoveAll(c.dataDir(1)))
	startNamed(1)
	successor := c.status(1).ID
	c.await("the replacement of node 1", func(ctx context.Context) error {
		if s := c.status(2); s.Changing || len(s.Members) != 3 || s.Members[2].ID != successor || s.Members[2].Kind != "voter" {
			return fmt.Errorf("the members are %v", s.Members)
		}
		return c.load.progress(ctx)
	})
	c.Logf("the servers have names, and node %d has replaced node 1", successor)
}

// migrateServer upgrades servers that have neither Pebble nor Auth. Each loads
// its snapshot into a new database. Auth is enabled afterwards.
func migrateServer(t *testing.T, old, current program) {
	c := startServers(t, old)
	c.await("writes for the snapshots", c.load.progress)
	c.pad(1)
	c.replaceEach(current, func(id machine.NodeID) { c.awaitSnapshots(id, 1) })
	c.enableAuth()
	c.rotateLeadership()
	c.check()
}

// upgradePlaced upgrades four nodes that have each shard on three. Each process
// has a client on its node, and one on its version's cluster.Client.
func upgradePlaced(t *testing.T, old, current program) {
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
	var weakKeys []string
	exercise := func() {
		c.handOff(admin)
		weakKeys = c.spreadWeakKeys(weakKeys)
	}
	exercise()
	c.replaceEach(current, func(machine.NodeID) { exercise() })
	c.load.check(t)
}

// handOff splits, moves and merges the shard of the load's key "z". Each step
// must give that key a new shard.
func (c *processes) handOff(admin *cluster.Client) {
	owner := func() (last cluster.ShardStatus) {
		c.await("the map", func(ctx context.Context) error {
			s, err := cluster.FetchStatus(ctx, c.peers[1], replicated.ClientConfig{})
			if err != nil {
				return err
			}
			if last = s.Shards[len(s.Shards)-1]; len(last.Nodes) != 3 {
				return fmt.Errorf("shard %d is on the nodes %v, expected three", last.Number, last.Nodes)
			}
			return nil
		})
		return last
	}
	step := func(what string, do func(context.Context, cluster.ShardStatus) error) {
		before := owner()
		c.await(what, func(ctx context.Context) error { return do(ctx, before) })
		c.await("the result of "+what, func(context.Context) error {
			if owner().Number == before.Number {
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

//go:build extended

package released

import (
	"context"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// servers is a cluster of tenet-kv, with a process that has an etcd client for
// each server.
type servers struct {
	*processes
	clients []endpoint
}

func newServers(t *testing.T) *servers {
	c := &servers{processes: newProcesses(t, 3)}
	c.args = func(id machine.NodeID) []string {
		if c.named {
			return []string{"serve", "--client-listen", c.endpoints[id]}
		}
		return []string{"serve", "--endpoints", c.endpoints.String()}
	}
	return c
}

func (c *servers) startWithLoad(old program) {
	// Any tree would do for etcd's client, and that of a release is cached.
	etcd := releaseDd5ee4ed.program(c.T, etcdClient)
	c.startAll(old)
	address := must(loopback.Addresses(1))[0]
	startProcess(c.T, etcd, "--http", address, c.endpoints[1], c.endpoints[2], c.endpoints[3])
	var registers []loadRegister
	for _, id := range c.peers.IDs() {
		e := endpoint(address + "/" + c.endpoints[id])
		c.clients, registers = append(c.clients, e), append(registers, e)
	}
	c.load = startLoad(c.T, registers)
}

// enableAuth makes all clients use one token from then on.
func (c *servers) enableAuth() {
	c.await("Auth", func(ctx context.Context) error {
		_, err := c.clients[0].post(ctx, "/enable-auth", "")
		return err
	})
}

// check also requires that each server refuses what the user may not do.
func (c *servers) check() {
	c.load.check(c.T)
	for _, e := range c.clients {
		_, err := e.post(c.Context(), "/read-other-key", "")
		require.ErrorContains(c, err, "permission denied")
	}
}

// upgradeServer upgrades servers on Pebble, with Auth enabled, and then moves
// them to names.
func upgradeServer(t *testing.T, old, current program) {
	c := newServers(t)
	c.startWithLoad(old)
	c.enableAuth()
	replaceWithSnapshots(c.processes, old, current, 0)
	c.moveToNames(current)
	c.check()
}

// moveToNames restarts each server with a name. Then one loses its disk.
func (c *servers) moveToNames(current program) {
	c.named = true
	for _, id := range c.peers.IDs() {
		c.restart(id, graceful, current)
	}
	c.replaceDisk(1, current)
}

// upgradeNamedServer upgrades servers that have founded their cluster by name.
// Each version also admits an empty server of the other.
func upgradeNamedServer(t *testing.T, old, current program) {
	c := newServers(t)
	c.named = true
	c.startWithLoad(old)
	c.enableAuth()
	c.rotateLeadership()

	// An empty server then needs a snapshot, because the log begins too late.
	c.pad(18)
	c.replaceDisk(1, current)
	c.awaitSnapshots(1, 1) // of an old server
	c.rotateLeadership()
	c.restart(2, kill, current)
	c.replaceDisk(3, old)
	c.awaitSnapshots(3, 1) // of a current server
	c.rotateLeadership()
	c.restart(3, graceful, current)
	c.check()
}

// replaceDisk starts a named server on an empty disk, and waits until it has
// replaced its predecessor by itself.
func (c *servers) replaceDisk(id machine.NodeID, with program) {
	predecessor := c.status(id).ID
	c.stop(id, kill)
	require.NoError(c, os.RemoveAll(c.dataDir(id)))
	c.start(id, with)
	successor := c.status(id).ID
	require.NotEqual(c, predecessor, successor)
	isVoter := func(m replicated.MemberStatus) bool { return m.ID == successor && m.Kind == "voter" }
	for other := range c.running {
		c.await(fmt.Sprint("the replacement of node ", predecessor), func(context.Context) error {
			s := c.status(other)
			if s.Changing || len(s.Members) != 3 || !slices.ContainsFunc(s.Members, isVoter) {
				return fmt.Errorf("the members are %v", s.Members)
			}
			return nil
		})
	}
	c.await("operations after the replacement", c.load.progress)
	c.Logf("node %d of %s has replaced node %d", successor, with.version, predecessor)
}

// migrateServer upgrades servers that have neither Pebble nor Auth. Each loads
// its snapshot into a new database. Auth is enabled afterwards.
func migrateServer(t *testing.T, old, current program) {
	c := newServers(t)
	c.startWithLoad(old)
	c.await("writes for the snapshots", c.load.progress)
	c.pad(1)
	c.replaceEach(current, func(id machine.NodeID) { c.awaitSnapshots(id, 1) })
	c.enableAuth()
	c.rotateLeadership()
	c.check()
}

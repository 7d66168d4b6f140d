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

// servers is a cluster of tenet-kv under the load of etcd's clients.
type servers struct {
	*processes
	etcd program
}

func newServers(t *testing.T, flags ...string) *servers {
	// Any tree would do for etcd's client, and that of the release is cached.
	c := &servers{newProcesses(t, 3), lastRelease.program(t, etcdClient)}
	c.args = func(id machine.NodeID) []string {
		if c.named {
			return append([]string{"serve", "--client-listen", c.endpoints[id]}, flags...)
		}
		return append([]string{"serve", "--endpoints", c.endpoints.String()}, flags...)
	}
	return c
}

// startEtcdClients starts a process with a client of all servers, at the endpoint,
// and one of each server, under its address.
func (c *servers) startEtcdClients() (endpoint, *process) {
	address := must(loopback.Addresses(1))[0]
	return endpoint(address), startProcess(c.T, c.etcd, "etcd", "--http", address, c.endpoints[1], c.endpoints[2], c.endpoints[3])
}

func (c *servers) startWithLoad(old program) {
	c.startAll(old)
	c.dial()
	etcd, _ := c.startEtcdClients()
	var clients []loadClient
	for _, id := range c.peers.IDs() {
		clients = append(clients, loadClient{etcd + "/" + c.endpoint(id), id})
	}
	c.load = newLoad(c.processes, clients)
	c.load.start(clients, newRegisterLoad(c.processes))
}

// enableAuth makes all clients use one token from then on. An upgraded server then closes its
// peer port, so it is administered through the client port.
func (c *servers) enableAuth() {
	c.call(c.load.clients[0], "/enable-auth", "")
	c.admin = rootUser{c.processes}
}

// requireAuth requires that each server refuses what the user may not do.
func (c *servers) requireAuth() {
	for _, client := range c.load.clients {
		_, err := client.post(c.Context(), "/read-other-key", "")
		require.ErrorContains(c, err, "permission denied")
	}
}

func (c *servers) awaitCleanStatus() {
	for id := range c.running {
		c.await("a status without problems", func(context.Context) error {
			if problems := c.status(id).Problems(); len(problems) > 0 {
				return fmt.Errorf("node %d reports %q", id, problems)
			}
			return nil
		})
	}
}

// upgradeServer upgrades servers with Auth enabled, and then moves them to names.
func upgradeServer(t *testing.T, old, current program) {
	c := newServers(t)
	c.startWithLoad(old)
	c.enableAuth()
	// A server resumes from its database, so it loads no snapshot of its own.
	rolling{compact: (*processes).padKV, persistent: true}.upgrade(c.processes, old, current)
	rootUser{c.processes}.finalize()

	c.named = true
	for _, id := range c.peers.IDs() {
		c.restart(id, graceful, current)
	}
	c.replaceDisk(1, current)
	c.load.check()
	c.requireAuth()
	c.awaitCleanStatus()
}

// upgradeServerWithLeases upgrades servers that have TLS between them and serve reads
// from a leader lease, while etcd's client keeps the lease of a key alive.
func upgradeServerWithLeases(t *testing.T, old, current program) {
	c := newServers(t, "--leases")
	c.useTLS()
	c.startWithLoad(old)
	holder, _ := c.startEtcdClients()
	holders := []loadClient{{caller: holder}}
	claims := newClaimsLoad(c.processes, holders)
	c.load.start(holders, claims)
	rolling{}.upgrade(c.processes, old, current)
	claims.outlive(c.startEtcdClients())
	c.awaitCleanStatus()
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
	c.padKV()
	c.replaceDisk(1, current)
	c.awaitSnapshots(1, 1) // of an old server
	c.rotateLeadership()
	c.restart(2, kill, current)
	c.replaceDisk(3, old)
	c.awaitSnapshots(3, 1) // of a current server
	c.rotateLeadership()
	c.restart(3, graceful, current)
	c.load.check()
	c.requireAuth()
	c.awaitCleanStatus()
}

// restart requires that the node keeps its node ID, which a named one has drawn.
func (c *servers) restart(id machine.NodeID, stop func(*process) error, with program) {
	before := c.status(id).ID
	c.stop(id, stop)
	c.start(id, with)
	require.Equal(c, before, c.status(id).ID)
	c.rotateLeadership()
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

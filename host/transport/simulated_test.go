package transport

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

// cluster is some nodes on a simulated network: node 1 on host n1, and so on.
type cluster struct {
	t    *testing.T
	net  *transporttest.Net
	log  *journal
	size int
	// versions are those that start and run offer.
	versions versions
	nodes    map[machine.NodeID]*Transport
	inbox    map[machine.NodeID]*inbox
}

// asGuarded makes a node use the version of a connection behind a Guard.
var asGuarded = versions{guardedVersion, guardedVersion}

// simulate runs a test in virtual time.
func simulate(t *testing.T, size int, test func(t *testing.T, c *cluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, net: transporttest.New(1), log: &journal{}, size: size, versions: ours,
			nodes: map[machine.NodeID]*Transport{}, inbox: map[machine.NodeID]*inbox{}}
		for id := range size {
			c.net.Host(host(machine.NodeID(id + 1)))
		}
		test(t, c)
	})
}

func host(id machine.NodeID) string { return fmt.Sprintf("n%d", id) }

// config is that of a node which knows all others.
func (c *cluster) config(id machine.NodeID) Config {
	peers := map[machine.NodeID]string{}
	for i := range c.size {
		peers[machine.NodeID(i+1)] = host(machine.NodeID(i+1)) + ":7000"
	}
	if c.inbox[id] == nil {
		c.inbox[id] = newInbox()
	}
	return Config{
		Self: id, Cluster: "test", Folder: [16]byte{byte(id)}, Listen: ":7000", Peers: peers,
		Network: c.net.Host(host(id)), Handler: c.inbox[id], Logger: c.log.logger(),
	}
}

// start starts nodes, which end with the test, and waits until they have
// connected to those that are there.
func (c *cluster) start(ids ...machine.NodeID) {
	c.t.Helper()
	for _, id := range ids {
		c.run(c.config(id))
	}
	time.Sleep(2 * mostBackOff)
}

func (c *cluster) run(config Config) *Transport {
	c.t.Helper()
	node, err := start(config, c.versions)
	require.NoError(c.t, err)
	c.t.Cleanup(func() { require.NoError(c.t, node.Close()) })
	c.nodes[config.Self] = node
	return node
}

func (c *cluster) send(from, to machine.NodeID, s string) { c.nodes[from].Send(to, 0, text(s)) }

// received returns the messages that have come to a node since the last call.
func (c *cluster) received(id machine.NodeID) []string {
	synctest.Wait()
	var all []string
	for {
		select {
		case s := <-c.inbox[id].arrived:
			all = append(all, s)
		default:
			return all
		}
	}
}

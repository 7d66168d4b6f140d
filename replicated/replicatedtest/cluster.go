// Package replicatedtest runs a whole cluster inside one test, for applications
// that use package replicated. Disks and network are simulated, and time is
// virtual, so elections take no real time. A node can crash, lose its unsynced
// writes, and restart. [Run] gives the test control over faults, [Simulate]
// injects random ones, and [Fuzz] lets Go's fuzzer choose them. [SimulateUpgrade]
// tests a new build against the deployed one. [Check] tests the state machine
// alone, and is the quickest: begin with it.
//
//	func TestCounter(t *testing.T) {
//		replicatedtest.Run(t, replicatedtest.Config{App: newCounter}, func(t *testing.T, c *replicatedtest.Cluster) {
//			_, err := c.Node(1).Do(t.Context(), "5")
//			...
//			c.Crash(c.Leader())
//		})
//	}
//
// Run executes the test in a testing/synctest bubble. All goroutines that the
// test starts must end before it returns, and it must not wait for anything
// outside the bubble, such as a real network.
package replicatedtest

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// Config describes a cluster.
type Config struct {
	// Nodes is the initial number of nodes, by default 3. Node IDs start at 1.
	Nodes int
	// App returns a new application in its initial state. It is called each
	// time a node starts.
	App func() rsm.StateMachine
	// AppOf replaces App for an application that needs its node ID, for example
	// to open the database of an rsm.Persistent application. To upgrade a node,
	// stop it, let AppOf return the new build for its ID, and start it.
	AppOf func(machine.NodeID) rsm.StateMachine
	// Seed determines which unsynced writes survive a crash.
	Seed uint64
	// Change, if not nil, can modify a node's configuration before it starts.
	Change func(*replicated.Config)
}

// Cluster is a cluster on simulated machines. Only the test's goroutine may use
// it.
type Cluster struct {
	// Network connects the machines. The function Host returns a machine's name
	// on this network.
	Network *transporttest.Net

	t       *testing.T
	config  Config
	peers   replicated.Peers
	disks   map[machine.NodeID]*disktest.Disk
	running map[machine.NodeID]*node
}

type node struct {
	*replicated.Node
	app rsm.StateMachine
}

const port = ":7000"

// Host returns the name of a node's machine on the network.
func Host(id machine.NodeID) string { return fmt.Sprintf("node%d", id) }

// patience bounds a test's virtual time. Without it, a blocked test would run
// until go test times out, with no explanation.
const patience = 30 * 24 * time.Hour

// Run starts a cluster, calls f, and stops the cluster.
func Run(t *testing.T, config Config, f func(*testing.T, *Cluster)) {
	t.Helper()
	if config.Nodes == 0 {
		config.Nodes = 3
	}
	if config.AppOf == nil && config.App != nil {
		config.AppOf = func(machine.NodeID) rsm.StateMachine { return config.App() }
	}
	if config.AppOf == nil {
		t.Fatal("replicatedtest: Config.App is nil, expected a function that returns a new application")
	}
	synctest.Test(t, func(t *testing.T) {
		defer time.AfterFunc(patience, func() {
			panic(fmt.Sprintf("replicatedtest: the test has taken %v of virtual time. It may be waiting for a quorum that does not exist: give the call a context with a deadline", patience))
		}).Stop()
		c := &Cluster{
			Network: transporttest.NewLocal(config.Seed), t: t, config: config, peers: replicated.Peers{},
			disks: map[machine.NodeID]*disktest.Disk{}, running: map[machine.NodeID]*node{},
		}
		for range config.Nodes {
			c.addMachine()
		}
		defer c.stop()
		for _, id := range c.peers.IDs() {
			c.Start(id)
		}
		f(t, c)
	})
}

// addMachine creates the machine of the next node. Its links have a small
// delay, so that nodes apply a command at different times, which exposes an
// application that reads the clock.
func (c *Cluster) addMachine() machine.NodeID {
	id := machine.NodeID(len(c.peers) + 1)
	for other := range c.peers {
		c.Network.Delay(Host(id), Host(other), 50*time.Microsecond, 500*time.Microsecond)
		c.Network.Delay(Host(other), Host(id), 50*time.Microsecond, 500*time.Microsecond)
	}
	c.peers[id] = Host(id) + port
	c.disks[id] = disktest.New(c.config.Seed + uint64(id))
	return id
}

// stop ends all nodes at once.
func (c *Cluster) stop() {
	over, cancel := context.WithCancel(context.Background())
	cancel()
	for id := range c.running {
		c.disks[id].Resume()
		_ = c.running[id].Close(over) // the test is over: errors no longer matter
	}
}

// uncheckedFolder makes a host run even if its peers reject it.
type uncheckedFolder struct{ disk.Folder }

// SkipAdmission is the marker that package host looks for.
func (uncheckedFolder) SkipAdmission() {}

// Start restarts a stopped node from the data on its disk. A node with a wrong
// disk or wrong settings runs, although its peers refuse its connections. In
// production it may stop with host.ErrRejected or host.ErrTwoClusters: to test
// that, pass ConfigOf to replicated.Start.
func (c *Cluster) Start(id machine.NodeID) {
	c.t.Helper()
	if c.running[id] != nil {
		c.t.Fatalf("replicatedtest: node %d is already running", id)
	}
	config := c.ConfigOf(id)
	if config.Folder != nil {
		config.Folder = uncheckedFolder{config.Folder}
	}
	app := c.config.AppOf(id)
	n, err := replicated.Start(c.t.Context(), app, config)
	if err != nil {
		c.t.Fatalf("replicatedtest: start node %d: %v", id, err)
	}
	c.running[id] = &node{n, app}
}

// ConfigOf returns the configuration with which a node starts, for functions
// such as replicated.Repair.
func (c *Cluster) ConfigOf(id machine.NodeID) replicated.Config {
	config := replicated.Config{
		ID: id, Peers: maps.Clone(c.peers), SegmentBytes: 1 << 20,
		Folder: c.disks[id].Folder(), Network: c.Network.Host(Host(id)),
	}
	config.SetCreation(private.Key{}, creation.Rule{Mode: creation.InTest})
	config.Join = int(id) > c.config.Nodes
	if !config.Join {
		maps.DeleteFunc(config.Peers, func(id machine.NodeID, _ string) bool { return int(id) > c.config.Nodes })
	}
	if c.config.Change != nil {
		c.config.Change(&config)
	}
	return config
}

// Join starts a new node on a new machine, with the next node ID. It returns a
// Member of kind Voter, which the test passes to Add or Change on an existing
// member.
func (c *Cluster) Join() replicated.Member {
	c.t.Helper()
	id := c.addMachine()
	c.Start(id)
	return replicated.Member{ID: id, Address: c.peers[id]}
}

// Crash simulates a power loss. The node loses some or all of its unsynced
// writes.
func (c *Cluster) Crash(id machine.NodeID) {
	c.t.Helper()
	n := c.Node(id)
	c.Network.Crash(Host(id))
	c.disks[id].Crash()
	over, cancel := context.WithCancel(context.Background())
	cancel()
	_ = n.Close(over) // what is left of the process; its disk and network are gone
	delete(c.running, id)
}

// Stop stops a node gracefully.
func (c *Cluster) Stop(id machine.NodeID) {
	c.t.Helper()
	if err := c.Node(id).Close(c.t.Context()); err != nil {
		c.t.Errorf("replicatedtest: stop node %d: %v", id, err)
	}
	delete(c.running, id)
}

// Isolate partitions a node from all others.
func (c *Cluster) Isolate(id machine.NodeID) { c.Network.Isolate(Host(id)) }

// Rejoin heals the partition created by Isolate.
func (c *Cluster) Rejoin(id machine.NodeID) { c.Network.Rejoin(Host(id)) }

// Node returns a running node.
func (c *Cluster) Node(id machine.NodeID) *replicated.Node {
	c.t.Helper()
	return c.must(id).Node
}

// App returns the application of a running node. Access it only inside
// Node.Read.
func (c *Cluster) App(id machine.NodeID) rsm.StateMachine {
	c.t.Helper()
	return c.must(id).app
}

func (c *Cluster) must(id machine.NodeID) *node {
	c.t.Helper()
	if c.running[id] == nil {
		c.t.Fatalf("replicatedtest: node %d is not running", id)
	}
	return c.running[id]
}

// Replace gives a stopped node an empty disk.
func (c *Cluster) Replace(id machine.NodeID) {
	c.t.Helper()
	if c.running[id] != nil {
		c.t.Fatalf("replicatedtest: node %d is running: stop it first", id)
	}
	c.disks[id] = disktest.New(c.config.Seed + uint64(id) + 1000)
}

// Disk returns the disk of a node.
func (c *Cluster) Disk(id machine.NodeID) *disktest.Disk { return c.disks[id] }

// Leader waits until a majority of the members agrees on a running leader, and
// returns its node ID.
func (c *Cluster) Leader() machine.NodeID {
	c.t.Helper()
	for range 1000 {
		votes := map[machine.NodeID]int{}
		for _, n := range c.running {
			if s, err := n.Status(); err == nil && !s.Removed && len(s.Members) > 0 && c.running[s.Leader] != nil {
				votes[s.Leader]++
				if votes[s.Leader] > len(s.Members)/2 {
					return s.Leader
				}
			}
		}
		time.Sleep(100 * time.Millisecond) // virtual
	}
	c.t.Fatal("replicatedtest: there is no leader after 100 seconds")
	return 0
}

// Dial returns a remote client, which is closed when the test ends.
func (c *Cluster) Dial() *replicated.Client {
	c.t.Helper()
	addresses := make([]string, 0, len(c.peers))
	for _, id := range c.peers.IDs() {
		addresses = append(addresses, c.peers[id])
	}
	client, err := replicated.Dial(c.t.Context(), addresses, replicated.ClientConfig{Network: c.Network.Host("client")})
	if err != nil {
		c.t.Fatalf("replicatedtest: dial: %v", err)
	}
	c.t.Cleanup(func() { _ = client.Close() })
	return client
}

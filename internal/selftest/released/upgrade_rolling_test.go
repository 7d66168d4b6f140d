//go:build extended

package released

import (
	"cmp"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/machine"
)

type (
	workloads []func(*processes) workload
	actions   []func(*processes)
)

// rolling describes the rolling upgrade of a service in testdata/programs.
type rolling struct {
	command string // a role and its flags
	nodes   int    // 0 means 3
	tls     bool
	// log means that the nodes have a replicated log. Each of them then leads at
	// each stage, and stops while it leads.
	log bool
	// remote adds a remote client of each build to the clients on the nodes.
	remote bool
	// claims makes each remote client keep a lease or a lock through the upgrade.
	claims bool
	// workloads run on all clients.
	workloads workloads
	// atEachStage runs before the first restart, and after each.
	atEachStage actions
	// compact, if not nil, makes the running nodes replace their logs by snapshots.
	// A node of each build then has to install a snapshot of the other.
	compact func(*processes)
	// persistent means that a node loads no snapshot of its own when it starts.
	persistent bool
	// isNeverFinal means that the service needs no finalization.
	isNeverFinal bool
	// cluster is the name that the program sets, if any.
	cluster string
}

func (r rolling) run(t *testing.T, old, current program) {
	c := newProcesses(t, cmp.Or(r.nodes, 3))
	c.cluster = r.cluster
	words := strings.Fields(r.command)
	c.runRole(words[0], words[1:]...)
	if r.tls {
		c.useTLS()
	}
	c.startAll(old)
	clients := c.nodeClients()
	if r.log {
		c.dial()
	}
	if r.remote {
		for _, p := range []program{old, current} {
			e, _ := c.startClient(p)
			clients = append(clients, loadClient{caller: e})
		}
	}

	c.load = newLoad(c, clients)
	for _, newWorkload := range r.workloads {
		c.load.start(clients, newWorkload(c))
	}
	var claims *claimsLoad
	if r.claims {
		holders := c.load.remoteClients()
		claims = newClaimsLoad(c, holders)
		c.load.start(holders, claims)
	}

	r.upgrade(c, old, current)
	if !r.isNeverFinal {
		c.finalize() // the old client stays
	}
	if r.claims {
		claims.outlive(c.startClient(old))
	}
	c.awaitNoProblems()
}

// upgrade restarts each node of a cluster under load with the current program. Every
// second restart follows a kill.
func (r rolling) upgrade(c *processes, old, current program) {
	r.checkStage(c)
	if r.compact != nil {
		r.compact(c) // so that it is certain that each node has a snapshot of its own
	}
	ids := c.peers.IDs()
	last := len(ids) - 1

	// All other nodes are old when the first one catches up.
	r.restartBehind(c, ids[0], graceful, current)
	stops := []func(*process) error{graceful, kill}
	for i := 1; i < last; i++ {
		r.restart(c, ids[i], stops[i%2], current)
	}
	// The last old node crashes, and has to catch up from current ones.
	r.restartBehind(c, ids[last], kill, old)
	r.restart(c, ids[last], graceful, current)
}

func (r rolling) restart(c *processes, id machine.NodeID, stop func(*process) error, with program) {
	c.stop(id, stop)
	// A quorum now needs all other nodes, whichever builds they run.
	c.await("progress while a node is down", c.load.progress)
	c.start(id, with)
	r.checkStage(c)
}

// restartBehind is like restart, but the node lags too far to catch up from a log.
func (r rolling) restartBehind(c *processes, id machine.NodeID, stop func(*process) error, with program) {
	if r.compact == nil {
		r.restart(c, id, stop, with)
		return
	}
	c.stop(id, stop)
	c.await("progress while a node is down", c.load.progress)
	r.compact(c)
	c.start(id, with)
	if r.persistent {
		c.awaitSnapshots(id, 1)
	} else {
		c.awaitSnapshots(id, 2) // its own comes first
	}
	r.checkStage(c)
}

// checkStage checks a cluster in which all nodes run.
func (r rolling) checkStage(c *processes) {
	if c.client != nil {
		c.rotateLeadership()
	} else {
		for range c.peers { // as much traffic as a rotation has
			c.await("progress", c.load.progress)
		}
	}
	for _, action := range r.atEachStage {
		action(c)
	}
	c.load.check()
}

// nodeClients returns the client on each node, once all of them serve.
func (c *processes) nodeClients() (clients []loadClient) {
	for _, id := range c.peers.IDs() {
		c.call(c.endpoint(id), "/ping", "")
		clients = append(clients, loadClient{c.endpoint(id), id})
	}
	return clients
}

func (c *processes) awaitNoProblems() {
	if c.load != nil {
		c.load.stop() // a transaction in flight counts as unfinished
	}
	for id := range c.running {
		c.awaitResponse(c.endpoint(id), "/problems", "", "")
	}
}

//go:build extended

package remedies

import (
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/unblock"
	"github.com/tenet-go/tenet/replicated"
)

const (
	twoClustersAdvice = "this node's cluster was restored or recovered, and nodes %v run the new one."
	unblockAdvice     = `If that cluster is gone for good, run "tenet node unblock --dir DIR rivals"`
)

// The remedies for two clusters with one name.
var _ = register(
	remedy{
		name:   "two clusters, and the running one is kept",
		advice: []string{twoClustersAdvice},
		manual: []quote{{failures, "Move the data directories of that other cluster away."}},
		on:     bothLogs,
		cause:  meetRecoveredNode,
		follow: func(w *world) {
			w.emptyDisk(2, 3)
			reuseMachine(w)
		},
		harmless: partitionAndHeal,
	},
	remedy{
		name:   "two clusters, and the stopped one is kept",
		advice: []string{unblockAdvice},
		manual: []quote{
			{failures, "[unblock](#unblock-a-node) its nodes with the reason `rivals`"},
			{failures, "remove those that are still members, and add nodes with new node IDs"},
			{failures, "stop the node and remove the record"},
		},
		on: bothLogs,
		cause: func(w *world) {
			meetRecoveredNode(w)
			require.ErrorIs(w.t, w.unblock(2, "rivals"), unblock.ErrResponds)
			w.stop(1)
			w.failToStart(2)
		},
		follow:   keepStoppedCluster,
		harmless: partitionAndHeal,
	},
	remedy{
		name:   "two clusters, and a corrupt record of the other one",
		advice: []string{unblockAdvice},
		on:     []service{onRaft},
		cause: func(w *world) {
			meetRecoveredNode(w)
			w.stop(1)
			w.corrupt(2, "NODE-RIVALS/ADDRESSES*")
			w.failToStart(2)
		},
		follow:   keepStoppedCluster,
		harmless: partitionAndHeal,
	},
)

// The remedies for named nodes that wait.
var _ = register(
	remedy{
		name:   "a named node whose twin is gone",
		manual: []quote{{names, "If several have restored the same backup, one starts."}},
		on:     []service{onNames},
		cause: func(w *world) {
			restoreTwins(w)
			w.launch(1, 2) // both wait for the third founder
			w.pass(2 * time.Second)
			w.crash(1)
		},
		follow: func(w *world) {
			w.emptyDisk(1)
			w.start(1, 3)
		},
	},
	remedy{
		name:   "a backup that was restored beside a cluster",
		advice: []string{"to keep that, empty this node's data directory"},
		on:     []service{onNames},
		cause: func(w *world) {
			w.takeBackup(1)
			w.crash(3)
			w.restore(3)
			w.launch(3)
		},
		follow: func(w *world) {
			w.stop(3)
			w.emptyDisk(3)
			w.start(3)
		},
		harmless: losePower,
	},
	remedy{
		name:   "a named node that has met a lost cluster",
		advice: []string{"start a member or, if all data is lost, empty that node's data directory"},
		manual: []quote{{names, "To create a cluster again, stop all nodes, empty all data directories"}},
		on:     []service{onNames},
		cause: func(w *world) {
			// The node erases its data after its removal, but remembers the cluster.
			w.must(w.replica(1).Remove(w.ctx(), w.idOf(2)))
			w.refused(w.awaitFailure(2))
			w.start(2)
			w.stop(1, 2, 3)
			w.remove(2, "IDENTITY*")
			w.emptyDisk(1, 3)
			w.launch(1, 2, 3)
		},
		follow: func(w *world) {
			w.stop(2)
			w.emptyDisk(2)
			w.launch(2)
			w.init(1)
			w.acknowledged = nil
		},
		harmless: func(w *world) {
			w.crash(1, 2, 3)
			w.start(1, 2, 3)
		},
	},
	remedy{
		name:     "a founder that has met another cluster, and a member returns",
		advice:   []string{"while it was founding one: start a member"},
		on:       []service{onNames},
		cause:    meetDataWhileFounding,
		follow:   func(w *world) { w.start(2) },
		harmless: resumeFounding,
	},
	remedy{
		name:   "a founder that has met another cluster, and no member returns",
		advice: []string{"to give up the data of both clusters, stop all nodes and empty all data directories"},
		on:     []service{onNames},
		cause:  meetDataWhileFounding,
		// Node 1 cannot keep its data: it would wait for the node IDs that the others had.
		follow:   startAnew,
		harmless: resumeFounding,
	},
	remedy{
		name:   "seeds that lead to two named clusters",
		advice: []string{"correct the seeds, or empty the data directories of the wrong cluster"},
		on:     []service{onNames},
		cause: func(w *world) {
			leaveTwoNamedClusters(w)
			// Neither cluster has a leader, so a new node that sees both cannot choose.
			w.launch(1, 3)
			w.pass(10 * time.Second)
			w.launch(w.newServer())
			w.pass(10 * time.Second)
		},
		follow:   func(w *world) { keepFirstNamedCluster(w, 3) },
		harmless: joinWithoutLeader,
	},
	remedy{
		name:   "seeds that have led a new node to the wrong cluster",
		advice: []string{"correct the seeds, or empty the data directories of the wrong cluster"},
		on:     []service{onNames},
		cause: func(w *world) {
			leaveTwoNamedClusters(w)
			// The new node sees only node 3, and takes the identity of its cluster.
			w.launch(3, w.newServer())
			w.pass(10 * time.Second)
			w.launch(1)
			w.awaitAdvice(`"n1" at n1:1 and "n4" at n4:1 have the data of different clusters`)
		},
		follow:   func(w *world) { keepFirstNamedCluster(w, 3, 4) },
		harmless: joinWithoutLeader,
	},
	remedy{
		name:   "named members of a cluster that was recovered",
		manual: []quote{{names, "Empty their data directories to let them join."}},
		on:     []service{onNames},
		cause:  meetRecoveredNode,
		follow: func(w *world) {
			w.emptyDisk(2, 3)
			w.start(2, 3)
		},
	},
	remedy{
		name:   "a named node that has given way, and finds no seed",
		advice: []string{unblockAdvice},
		on:     []service{onNames},
		cause: func(w *world) {
			meetRecoveredNode(w)
			w.stop(1)
			w.dns.setBlank(true)
			w.launch(2)
		},
		follow: func(w *world) {
			w.stop(2)
			w.must(w.unblock(2, "rivals"))
			w.must(w.unblock(3, "rivals"))
			w.start(2, 3)
			w.dns.setBlank(false)
			w.emptyDisk(1)
			w.start(1)
		},
		harmless: func(w *world) {
			w.dns.setBlank(true)
			w.restart(2)
			w.pass(time.Minute)
			w.dns.setBlank(false)
		},
	},
)

// meetRecoveredNode recovers node 1 although the others run. They stop when they meet it.
func meetRecoveredNode(w *world) {
	w.stop(1)
	w.must(w.recoverFrom(1))
	w.start(1)
	w.refused(w.awaitFailure(2))
	w.refused(w.awaitFailure(3))
}

// keepStoppedCluster follows "Another cluster" for nodes 2 and 3.
func keepStoppedCluster(w *world) {
	w.emptyDisk(1)
	w.must(w.unblock(2, "rivals"))
	w.must(w.unblock(3, "rivals"))
	w.start(2, 3)
	w.replace(1)
}

func partitionAndHeal(w *world) {
	w.isolate(1)
	w.write(2)
	w.pass(time.Minute)
	w.rejoin(1)
}

// restoreTwins leaves all nodes stopped. Nodes 1 and 2 have each restored one backup
// as a cluster of one.
func restoreTwins(w *world) {
	w.takeBackup(1)
	w.crash(1, 2, 3)
	w.restore(1)
	w.restore(2)
	w.emptyDisk(3)
}

// interruptFounding begins the story again. All three nodes agree to found a cluster, but
// only node 1 runs afterwards, and node 3 has not stored that cluster's identity. It
// returns the disk that node 2 had in the earlier cluster.
func interruptFounding(w *world) *disktest.Disk {
	w.crash(1, 2, 3)
	leftover := w.servers[2].disk
	w.emptyDisk(1, 2, 3)
	w.acknowledged = nil
	w.servers[3].disk.FailSync("IDENTITY*")
	w.launch(1, 2, 3)
	_, _ = replicated.Init(w.ctx(), w.address(1), replicated.ClientConfig{Network: w.network("operator")}) // node 3 never completes it
	w.refused(w.awaitFailure(3))
	w.remove(3, "IDENTITY*") // the start has written a part of it
	w.node(1)
	w.crash(2)
	return leftover
}

// meetDataWhileFounding shows node 3 a node of the earlier cluster, which then disappears.
func meetDataWhileFounding(w *world) {
	leftover := interruptFounding(w)
	current := w.servers[2].disk
	w.servers[2].disk = leftover
	// Node 1 must not meet that node, or it may give way.
	w.net.Cut("n1", "n2")
	w.net.Cut("n2", "n1")
	w.start(2)
	w.launch(3)
	w.pass(10 * time.Second)
	w.crash(2)
	w.servers[2].disk = current
}

func resumeFounding(w *world) {
	interruptFounding(w)
	w.start(3)
	w.start(2)
}

// leaveTwoNamedClusters leaves all nodes stopped. Node 3 has the data of a second cluster.
func leaveTwoNamedClusters(w *world) {
	w.crash(1, 2, 3)
	first, second := w.servers[1].disk, w.servers[2].disk
	w.emptyDisk(1, 2, 3)
	w.create(1, 2, 3)
	w.must(w.node(3).write(w.ctx(), 0))
	w.crash(1, 2, 3)
	w.servers[1].disk = first
	w.servers[2].disk = second
}

// keepFirstNamedCluster empties the data directories of the nodes of the second cluster.
func keepFirstNamedCluster(w *world, wrong ...nodeID) {
	w.stop(wrong...)
	w.emptyDisk(wrong...)
	w.stop(1) // it may have given way
	w.start(append([]nodeID{1, 2}, wrong...)...)
}

func joinWithoutLeader(w *world) {
	w.crash(2, 3)
	w.launch(w.newServer())
	w.pass(time.Minute)
	w.start(2, 3)
}

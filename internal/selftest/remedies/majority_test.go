//go:build extended

package remedies

import (
	"bytes"
	"slices"
	"time"

	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// The remedies for a cluster that has lost its majority.
var _ = register(
	remedy{
		name: "a lost majority",
		manual: []quote{
			{failures, "`recover` turns one surviving node into a new single-node cluster."},
			{names, "[recover](failures.md#a-lost-majority) one node."},
			{names, "A lost majority does not heal by itself"},
		},
		on:    append([]service{onNames, onChain, onPrimaryBackup}, repairable...),
		cause: func(w *world) { w.crash(2, 3) },
		follow: func(w *world) {
			w.stop(1)
			w.must(w.recoverFrom(1))
			if w.service.named {
				w.emptyDisk(2, 3)
				w.launch(2, 3)
			}
			w.start(1)
		},
	},
	remedy{
		name:   "a lost disk in a cluster of two",
		manual: []quote{{failures, "That needs a majority of the members. Without one, as in a cluster of two"}},
		on:     bothLogs,
		nodes:  2,
		cause: func(w *world) {
			w.crash(2)
			w.refused(w.replica(1).Remove(w.ctx(), 2))
		},
		follow: func(w *world) {
			w.stop(1)
			w.must(w.recoverFrom(1))
			w.start(1)
		},
	},
	remedy{
		name:   "an interrupted recovery",
		manual: []quote{{failures, "If `recover` is interrupted, repeat it on the copy that you made first"}},
		on:     bothLogs,
		cause:  func(w *world) { w.crash(1, 2, 3) },
		follow: func(w *world) {
			before := w.copyDisk(1)
			w.servers[1].disk.FailSync("log/*")
			w.refused(w.recoverFrom(1))
			w.servers[1].disk = before
			w.must(w.recoverFrom(1))
			w.start(1)
		},
	},
	remedy{
		name:   "a recovery from the shorter log",
		advice: []string{"recover the former, and pass the latter as another survivor (flag --beside)"},
		on:     []service{onRaft},
		nodes:  5,
		cause: func(w *world) {
			leaveTwoSurvivors(w)
			w.refused(w.recoverFrom(2, 1))
		},
		follow:   recoverLongerLog,
		harmless: func(w *world) { leaveTwoSurvivors(w); recoverLongerLog(w) },
	},
	remedy{
		name:   "a recovery from a node under repair",
		advice: []string{"recover another node, or restore a backup"},
		on:     bothLogs,
		cause: func(w *world) {
			corruptLog(w)
			w.must(replicated.Repair(w.config(2)))
			w.crash(1, 3)
			w.refused(w.recoverFrom(2))
		},
		follow: func(w *world) {
			w.must(w.recoverFrom(1))
			w.start(1)
		},
		harmless: func(w *world) {
			corruptLog(w)
			repairAndStart(w)
			w.await("the repair has ended", w.noProblems)
			w.crash(1, 2, 3)
			w.must(w.recoverFrom(2))
			w.start(2)
		},
	},
	remedy{
		name: "a restore of a backup",
		manual: []quote{
			{backups, "Restore the same file on every node, then start them all"},
		},
		on: repairable,
		cause: func(w *world) {
			w.takeBackup(2)
			w.write(1)
		},
		follow: func(w *world) {
			w.stop(1, 2, 3)
			w.restore(1, 2, 3)
			w.start(1, 2, 3)
		},
	},
	remedy{
		name:   "a node that was left out of a restore",
		advice: []string{"stop it, and restore the same file for it"},
		on:     bothLogs,
		cause: func(w *world) {
			restoreAll(w)
			w.emptyDisk(3)
			w.start(1, 2)
			w.start(3)
		},
		follow: func(w *world) {
			w.stop(3)
			w.must(replicated.Restore(w.config(3), bytes.NewReader(w.backup)))
			w.start(3)
		},
		// A node that has voted in the restored cluster must not be restored again.
		harmless: func(w *world) {
			restoreAll(w)
			w.start(1, 2, 3)
			w.write(1, 2, 3)
			waitOnNewDisk(w)
			replaceNode(w)
		},
	},
	remedy{
		name:   "a store without a majority",
		advice: []string{"if a majority of the replicas is lost for good, restore a backup"},
		manual: []quote{
			{storeFailures, "If a shard or the shard map has lost a majority of its replicas for good"},
			{backups, "Run `restore` for each new node, with the same file and `--peers`."},
		},
		on: stores,
		cause: func(w *world) {
			backUpStore(w)
			w.crash(2, 3)
			_, err := w.node(1).(storeNode).Members(w.ctx())
			w.refused(err)
		},
		follow: func(w *world) {
			w.stop(1)
			restoreStore(w, 1, 2, 3)
		},
		harmless: func(w *world) {
			w.crash(3)
			w.pass(time.Minute)
			_, err := w.node(1).(storeNode).Members(w.ctx())
			w.must(err)
			w.start(3)
		},
	},
)

// The remedies for members that are dead or were removed.
var _ = register(
	remedy{
		name:   "a removed node",
		advice: []string{"to reuse this machine, join with a new node ID and a new data directory"},
		on:     repairable,
		cause: func(w *world) {
			w.must(w.replica(1).Remove(w.ctx(), 2))
			w.refused(w.awaitFailure(2))
		},
		follow:   reuseMachine,
		harmless: losePower,
	},
	remedy{
		name:   "a removed node of a store",
		advice: []string{"the members have its writes: to reuse this machine, join with a new node ID and an empty data directory"},
		on:     stores,
		nodes:  4,
		cause: func(w *world) {
			w.must(w.changeStoreTo(1, 3, 4))
			w.refused(w.awaitFailure(2))
		},
		follow:   reuseMachine,
		harmless: losePower,
	},
	remedy{
		name:   "a removed named node",
		advice: []string{"the node was removed from the cluster, so it erases its data and joins with a new node ID"},
		manual: []quote{{names, "A removed node stops with `ErrRemoved`, so let the supervisor restart it."}},
		on:     []service{onNames},
		nodes:  3,
		cause: func(w *world) {
			w.must(w.replica(1).Remove(w.ctx(), w.idOf(2)))
			w.refused(w.awaitFailure(2))
			w.start(2)
		},
		follow:   func(*world) {},
		harmless: losePower,
	},
	remedy{
		name:     "a removed named node of a store",
		advice:   []string{"restart it on its data directory, and it hands over its writes and joins with a new node ID"},
		manual:   []quote{{names, "**Restart it on its volume.**"}},
		on:       []service{onNamedStore},
		prepare:  replaceDeadSoon,
		cause:    removeFourthNode,
		follow:   func(w *world) { w.start(4) },
		harmless: losePower,
	},
	remedy{
		name:     "a dead node of a store",
		advice:   []string{"is presumed dead, and owns no eventual keys: restart or remove it"},
		manual:   []quote{{members, "A node without a name stays a member until you remove it"}},
		on:       []service{onPlacedStore},
		nodes:    4,
		prepare:  replaceDeadSoon,
		cause:    func(w *world) { w.crash(2) },
		follow:   func(w *world) { w.must(w.changeStoreTo(1, 3, 4)) },
		harmless: losePower,
	},
	remedy{
		name:     "a dead node of counters",
		advice:   []string{"do not respond, so their rights are unavailable: restart or evict them"},
		on:       []service{onCounters},
		cause:    func(w *world) { w.crash(2) },
		follow:   func(w *world) { w.must(w.node(1).(countersNode).Evict(w.ctx(), 2)) },
		harmless: func(w *world) { w.restart(2) },
	},
)

// The remedies for a store that waits.
var _ = register(
	remedy{
		name:   "an interrupted restore of a store",
		advice: []string{"%w, or empty the directory"},
		on:     []service{onStore},
		cause: func(w *world) {
			backUpStore(w)
			w.stop(1, 2, 3)
			w.emptyDisk(1)
			w.servers[1].disk.FailSync("*/*")
			_, err := cluster.Restore(w.storeConfig(w.config(1), 0), bytes.NewReader(w.backup))
			w.refused(err)
			w.failToStart(1)
		},
		follow: func(w *world) { restoreStore(w, 1, 2, 3) },
		harmless: func(w *world) {
			backUpStore(w)
			w.stop(1, 2, 3)
			restoreStore(w, 1, 2, 3)
		},
	},
	remedy{
		name:    "dead named nodes with the quorum of some keys",
		advice:  []string{"restart the nodes that are down, or give up their data with Store.Change"},
		manual:  []quote{{names, "[give up its data](membership.md#dead-nodes-of-a-store) with `tenet node remove`"}},
		on:      []service{onNamedStore},
		prepare: replaceDeadSoon,
		cause: func(w *world) {
			growStore(w)
			w.crash(4, 5)
		},
		follow: func(w *world) {
			var stay []cluster.Member
			for _, id := range w.running() {
				stay = append(stay, cluster.Member{ID: w.node(id).(storeNode).Health(w.ctx()).ID})
			}
			w.must(w.node(1).(storeNode).Change(w.ctx(), stay...))
		},
		harmless: func(w *world) {
			growStore(w)
			w.crash(5)
			w.pass(2 * time.Minute)
		},
	},
)

func replaceDeadSoon(w *world) {
	w.edit = func(c *replicated.Config) { c.ReplaceDead = time.Minute }
}

// growStore adds nodes 4 and 5.
func growStore(w *world) {
	for range 2 {
		w.add()
		w.await("the node is a member", w.noProblems)
	}
}

// leaveTwoSurvivors stops all five nodes. Node 2 lacks a write that node 1 has.
func leaveTwoSurvivors(w *world) {
	w.stop(2)
	w.write(1)
	w.crash(1, 3, 4, 5)
}

func recoverLongerLog(w *world) {
	w.must(w.recoverFrom(1, 2))
	w.start(1)
}

// restoreAll leaves three stopped nodes that have restored one backup.
func restoreAll(w *world) {
	w.takeBackup(1)
	w.stop(1, 2, 3)
	w.restore(1, 2, 3)
}

// reuseMachine lets a new node join at the address of node 2.
func reuseMachine(w *world) {
	id := w.newJoiner()
	w.servers[id].host = w.servers[2].host
	w.servers[id].database = w.servers[2].database // the advice does not say to delete it
	w.servers[id].peers[id] = w.address(id)
	w.service.change(w, nil, id)
}

func backUpStore(w *world) {
	var file bytes.Buffer
	_, err := w.node(1).(storeNode).Backup(w.ctx(), &file)
	w.must(err)
	w.backup = file.Bytes()
	w.backedUp = slices.Clone(w.acknowledged)
}

func restoreStore(w *world, ids ...nodeID) {
	w.emptyDisk(ids...)
	for _, id := range ids {
		_, err := cluster.Restore(w.storeConfig(w.config(id), 0), bytes.NewReader(w.backup))
		w.must(err)
	}
	w.acknowledged = slices.Clone(w.backedUp)
	w.start(ids...)
}

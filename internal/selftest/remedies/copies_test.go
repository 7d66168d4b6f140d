//go:build extended

package remedies

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/replicated"
)

// The remedies for an old copy of a data directory.
var _ = register(
	remedy{
		name:   "an old copy that has not started",
		manual: []quote{{failures, "such as a disk snapshot, without [repairing](#a-corrupt-log) it first."}},
		on:     repairable,
		cause:  rollBackDisk,
		follow: repairAndStart,
	},
	remedy{
		name:   "a recent copy that only the leader reports",
		advice: []string{`a node has lost acknowledged data: stop it, and see "An old copy of a data directory"`},
		manual: []quote{{failures, "Then stop it, and repair it."}},
		on:     []service{onRaft},
		cause: func(w *world) {
			w.must(w.replica(1).Transfer(w.ctx(), 1))
			rollBackUnchecked(w)
			w.start(2)
		},
		follow: func(w *world) {
			w.stop(2)
			repairAndStart(w)
		},
		harmless: losePower,
	},
	remedy{
		name:   "an old copy that its peers reject",
		advice: []string{"it runs on an old copy of its data directory, and lacks records that it had reported"},
		manual: []quote{{failures, "Start it on its current directory, repair it, or replace it."}},
		on:     slices.Concat(bothLogs, stores, withoutRepair),
		cause: func(w *world) {
			rollBackDisk(w)
			w.failToStart(2)
		},
		follow:   replaceNode,
		harmless: moveDisk,
	},
	remedy{
		name:   "an old copy of a named node",
		advice: []string{"restart it, and it sets its data aside and joins with a new node ID"},
		manual: []quote{{names, "Delete those files once it is ready."}},
		on:     []service{onNames},
		cause: func(w *world) {
			w.must(w.replica(1).Transfer(w.ctx(), w.idOf(1)))
			rollBackUnchecked(w)
			w.failToStart(2)
		},
		follow: func(w *world) {
			w.start(2)
			w.await("the node is ready", w.replica(2).Ready)
			w.remove(2, "*.aside")
			w.remove(2, "log/*.aside")
		},
		harmless: moveDisk,
	},
	remedy{
		name:   "a copy of a named node from before it has joined",
		advice: []string{"so its data directory is an old copy: restart it, and it joins with a new node ID"},
		on:     []service{onNames},
		cause: func(w *world) {
			old := joinLate(w)
			w.crash(4)
			w.servers[4].disk = old
			w.failToStart(4)
		},
		follow:   func(w *world) { w.start(4) },
		harmless: func(w *world) { joinLate(w) },
	},
	remedy{
		name:   "a whole cluster on disk snapshots",
		advice: []string{`A service with a log needs "tenet node recover" instead.`},
		manual: []quote{{failures, "[Recover](#a-lost-majority) from the latest snapshot, with the others as `--beside`"}},
		on:     slices.Concat(bothLogs, []service{onKV, onLocks}, strategies),
		cause: func(w *world) {
			rollBackCluster(w)
			w.must(w.unblock(1, "history")) // the operator tries the remedy of other services
		},
		follow: func(w *world) {
			w.must(w.recoverFrom(3, 1, 2))
			w.start(3)
		},
		// The snapshots are of one instant.
		harmless: func(w *world) {
			w.crash(w.founders...)
			for _, id := range w.founders {
				w.servers[id].disk = w.copyDisk(id)
			}
			w.start(w.founders...)
		},
	},
	remedy{
		name:   "a whole cluster without a log on disk snapshots",
		manual: []quote{{failures, "[Unblock](#unblock-a-node) all nodes with the reason `history`, and start them **only to read**."}},
		on:     []service{onRegister, onEventual},
		cause:  rollBackCluster,
		follow: func(w *world) {
			for _, id := range w.founders {
				w.must(w.unblock(id, "history"))
			}
			w.start(w.founders...)
			state, err := w.node(1).read(w.ctx())
			w.must(err)
			startAnew(w)
			for _, n := range state {
				w.must(w.node(1).write(w.ctx(), n))
			}
		},
	},
	remedy{
		name:   "a whole store on disk snapshots",
		advice: []string{"a counter, a causal store and a kv/cluster cannot return to disk snapshots"},
		manual: []quote{{failures, "Restore a backup of the store, and start the others empty."}},
		on:     []service{onStore, onCounter, onCounters, onCausal},
		cause: func(w *world) {
			if w.service.name == onStore.name {
				backUpStore(w)
			}
			rollBackCluster(w)
			w.refused(w.unblock(1, "history"))
		},
		follow: func(w *world) {
			if w.service.name == onStore.name {
				restoreStore(w, w.founders...)
				return
			}
			w.emptyDisk(w.founders...)
			w.acknowledged = nil
			w.create(w.founders...)
		},
		harmless: func(w *world) {
			w.crash(w.founders...)
			w.start(w.founders...)
		},
	},
	remedy{
		name:   "an old copy of a former only voter",
		advice: []string{"the data directory is an old copy, and this node keeps it until it reaches a member"},
		manual: []quote{{names, "[unblock](failures.md#unblock-a-node) the copy with the reason `overtaken`"}},
		on:     []service{onNames},
		nodes:  1,
		cause: func(w *world) {
			old := w.copyDisk(1)
			other := w.add()
			w.await("both nodes vote", w.replica(other).Ready)
			w.pass(10 * time.Second) // both store the membership
			w.crash(1, other)
			w.servers[1].disk = old
			w.start(other)
			w.failToStart(1)
			w.launch(1)
		},
		follow: func(w *world) {
			w.stop(1, 2)
			w.emptyDisk(2)
			w.must(w.unblock(1, "overtaken"))
			w.start(1, 2)
		},
		harmless: func(w *world) {
			w.write(w.add())
			w.crash(1, 2)
			w.refused(w.unblock(1, "overtaken"))
			w.start(1, 2)
		},
	},
	remedy{
		name:     "an old copy that only its lost writes reveal",
		advice:   []string{"restart it with empty storage and a new node ID, which the other nodes must list in place of the old one"},
		on:       []service{onCounter},
		cause:    rollBackUnseen,
		follow:   replaceNode,
		harmless: moveDisk,
	},
	remedy{
		name:     "an old copy that only its lost causal writes reveal",
		advice:   []string{"restart it with empty storage and a new node ID, and make that a member in place of the old one"},
		manual:   []quote{{failures, "The node halts with `causal.ErrLost` once a message reveals that"}},
		on:       []service{onCausal, onStore},
		cause:    rollBackUnseen,
		follow:   replaceNode,
		harmless: moveDisk,
	},
	remedy{
		name:   "a staging copy",
		manual: []quote{{backups, "Detach the copy of one node first"}},
		on:     repairable,
		cause: func(w *world) {
			w.stop(w.founders...)
			w.servers[1].disk = w.copyDisk(1)
			w.servers[1].host = "staging"
		},
		follow: func(w *world) {
			w.edit = func(c *replicated.Config) { c.Cluster = "staging" }
			w.servers[1].peers = w.peersOf(1)
			w.must(replicated.Detach(w.config(1), "tenet"))
			w.start(1)
		},
	},
)

// rollBackDisk leaves node 2 stopped, on a snapshot of its disk that lacks acknowledged writes.
func rollBackDisk(w *world) {
	old := w.copyDisk(2)
	w.write(1, 2, 3)
	w.pass(10 * time.Second) // its peers learn how long its log is
	w.crash(2)
	w.servers[2].disk = old
}

// moveDisk starts node 2 on a copy that was made after it had stopped.
func moveDisk(w *world) {
	w.write(1, 2, 3)
	w.pass(10 * time.Second)
	w.crash(2)
	w.servers[2].disk = w.copyDisk(2)
	w.start(2)
}

// joinLate adds node 4, and returns a copy of its disk from the time that it has waited.
func joinLate(w *world) *disktest.Disk {
	id := w.newServer()
	w.isolate(id)
	w.launch(id)
	w.pass(10 * time.Second)
	old := w.copyDisk(id)
	w.rejoin(id)
	w.write(id)
	return old
}

// idOf returns the node ID of a machine. That of a named node is random.
func (w *world) idOf(machine nodeID) nodeID {
	status, err := w.replica(machine).Status()
	w.must(err)
	return status.ID
}

// rollBackCluster leaves all nodes stopped, on snapshots from different times.
func rollBackCluster(w *world) {
	kept := len(w.acknowledged) // only these writes are sure to survive
	copies := map[nodeID]*disktest.Disk{}
	for _, id := range w.founders {
		w.pass(10 * time.Second)
		copies[id] = w.copyDisk(id)
		w.write(w.founders...)
	}
	w.crash(w.founders...)
	for id, disk := range copies {
		w.servers[id].disk = disk
	}
	w.acknowledged = w.acknowledged[:kept]
}

// rollBackUnseen starts node 2 on an old copy, after its peers have forgotten how long its log was.
func rollBackUnseen(w *world) {
	rollBackDisk(w)
	startUnseen(w)
}

func startUnseen(w *world) {
	w.stop(1, 3)
	w.remove(1, "NODE-HISTORY*")
	w.remove(3, "NODE-HISTORY*")
	w.start(1, 2, 3)
}

// rollBackUnchecked is rollBackDisk for a copy whose length its peers cannot judge, as for one
// from the last second. This one looks as if release 7 had repaired it.
func rollBackUnchecked(w *world) {
	rollBackDisk(w)
	folder := w.servers[2].disk.Folder()
	var identity map[string]json.RawMessage
	w.must(metafile.ReadJSON(folder, "IDENTITY", &identity))
	identity["repaired"] = json.RawMessage("true")
	w.must(metafile.WriteJSON(folder, "IDENTITY", identity))
}

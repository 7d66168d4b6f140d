//go:build extended

package remedies

import (
	"slices"

	"github.com/tenet-go/tenet/internal/metafile"
)

const repairDivergedAdvice = `delete the application's database on this node if it has one, and run "tenet node repair"`

// The remedies for replicas that differ.
var _ = register(
	remedy{
		name:   "a build with other results",
		advice: []string{"the node has not stored that result, so start the earlier build"},
		manual: []quote{{failures, "1. Start the earlier build."}},
		on:     bothLogs,
		cause:  func(w *world) { deployBug(w, wrongResults) },
		follow: func(w *world) {
			w.servers[2].bug = noBug
			w.start(2)
		},
		harmless: losePower,
	},
	remedy{
		name:   "a replay with other results",
		advice: []string{"the node has not stored that result: start the earlier build"},
		on:     bothLogs,
		cause: func(w *world) {
			w.stop(2)
			w.servers[2].bug = wrongResults
			w.start(2)
			w.refused(w.awaitFailure(2))
		},
		follow: func(w *world) {
			w.servers[2].bug = noBug
			w.start(2)
		},
		harmless: losePower,
	},
	remedy{
		name:   "a wrong state that verify has found",
		advice: []string{repairDivergedAdvice, "differs from that of %s; %s (see docs/operate/failures.md)"},
		manual: []quote{{failures, "3. [Repair the node](#a-corrupt-log), and start it."}},
		on:     bothLogs,
		cause:  func(w *world) { deployBug(w, wrongState) },
		follow: repairDiverged,
		harmless: func(w *world) {
			losePower(w)
			verify(w)
		},
	},
	remedy{
		name:     "wrong results in a database",
		advice:   []string{repairDivergedAdvice},
		manual:   []quote{{failures, "2. Delete the application's own database on that node"}},
		on:       []service{onDatabase},
		cause:    func(w *world) { deployBug(w, wrongResults) },
		follow:   repairDiverged,
		harmless: losePower,
	},
	remedy{
		name:     "a quarantine of an earlier release",
		advice:   []string{earlierQuarantine},
		on:       bothLogs,
		cause:    quarantineAsBefore,
		follow:   repairDiverged,
		harmless: losePower,
	},
	remedy{
		name:     "a quarantine in a store",
		advice:   []string{`leave the node stopped, and replace it under a new node ID with "tenet node add --replace"`},
		manual:   []quote{{storeFailures, "If it does not start or stops again, [replace it]"}},
		on:       stores,
		cause:    quarantineAsBefore,
		follow:   replaceNode,
		harmless: losePower,
	},
	remedy{
		name:   "a majority with the wrong state",
		manual: []quote{{failures, "[unblock](#unblock-a-node) it with the reason `quarantine`"}},
		on:     []service{onRaft, onMultiPaxos, onDatabase},
		cause: func(w *world) {
			for _, id := range []nodeID{1, 3} {
				w.stop(id)
				w.servers[id].bug = wrongState
				w.start(id)
			}
			w.write(2)
			findWrongState(w)
			w.refused(w.awaitFailure(2))
			w.failToStart(2)
		},
		follow: func(w *world) {
			w.stop(1, 3)
			w.must(w.unblock(2, "quarantine"))
			w.must(w.recoverFrom(2))
			w.start(2)
		},
	},
	remedy{
		name:     "logs that differ",
		advice:   []string{"A node has lost acknowledged data, so this node has stopped. Copy all data directories before any restart"},
		manual:   []quote{{failures, "Create a new cluster from the chosen node"}},
		on:       []service{onRaft},
		cause:    forgetCommittedWrites,
		follow:   keepFirstHistory,
		harmless: loseUncommittedWrite,
	},
)

// deployBug leaves node 2 stopped, after the others have contradicted its faulty build.
func deployBug(w *world, b bug) {
	w.must(w.replica(2).Compact()) // or else its own record may contradict the build first
	w.stop(2)
	w.servers[2].bug = b
	w.start(2)
	w.write(1)
	if b == wrongState {
		findWrongState(w)
	}
	w.refused(w.awaitFailure(2))
}

// earlierQuarantine is the remedy that earlier releases have stored, for every kind of node.
const earlierQuarantine = `delete the application's database on this node, and run "tenet node repair"`

func quarantineAsBefore(w *world) {
	w.stop(2)
	w.must(metafile.WritePlain(w.folder(2, "."), "QUARANTINE-1", []byte("node 2 has diverged: "+earlierQuarantine)))
	w.failToStart(2)
}

func repairDiverged(w *world) {
	w.servers[2].bug = noBug
	deleteDatabases(w, 2)
	repairAndStart(w)
	verify(w)
}

func findWrongState(w *world) {
	w.await("all nodes are connected", w.noProblems)
	_, err := w.replica(1).Verify(w.ctx())
	w.refused(err)
}

// verify is "tenet node verify".
func verify(w *world) {
	w.await("all nodes are connected", w.noProblems)
	_, err := w.replica(1).Verify(w.ctx())
	w.must(err)
}

func forgetCommittedWrites(w *world) {
	// Only nodes 1 and 2 have some writes, and node 2 forgets them.
	w.must(w.replica(1).Transfer(w.ctx(), 1))
	w.crash(3)
	old := w.copyDisk(2)
	w.write(1, 1, 1)
	kept := slices.Clone(w.acknowledged)
	w.isolate(1)
	w.crash(2)
	w.isolate(1)
	w.servers[2].disk = old
	w.start(2, 3)
	w.write(2)
	w.rejoin(1)
	w.acknowledged = kept // the operator will choose the history of node 1
}

func keepFirstHistory(w *world) {
	w.stop(1, 2, 3)
	w.must(w.recoverFrom(1))
	w.start(1)
}

// loseUncommittedWrite isolates a leader. Its entries differ too, but it has committed none of them.
func loseUncommittedWrite(w *world) {
	w.must(w.replica(1).Transfer(w.ctx(), 1))
	w.isolate(1)
	w.refused(w.tryWrite(1))
	w.write(2)
	w.rejoin(1)
}

//go:build extended

package remedies

import (
	"slices"
	"time"
)

// The remedies for metadata files that are corrupt together with their copies.
var _ = register(
	corruptMetadata("PEERS", onRaft, onNames, onStore, onCounter, onCausal, onRegister),
	corruptMetadata("ADDRESSES", onRaft, onNames, onStore, onCausal, onRegister),
	corruptMetadata("NODE-SETTINGS", onRaft, onLocks, onStore, onCounters, onEventual),
	corruptMetadata("NODE-HISTORY", onRaft, onNames, onStore, onCounter),
	remedy{
		name:     "a corrupt record of a named node",
		advice:   []string{`in the subdirectory %s, %w: run "tenet node unblock --dir DIR corrupt"`},
		on:       []service{onNames, onNamedStore},
		cause:    corruptBoth("roster/NODE"),
		follow:   unblockCorrupt,
		harmless: corruptOne("roster/NODE"),
	},
	remedy{
		name:     "a corrupt IDENTITY",
		advice:   []string{"replace the node by one with a new node ID, or, if the members are fixed"},
		manual:   []quote{{failures, "For `IDENTITY` and `NODE-GROUPS`, treat the disk as lost."}},
		on:       slices.Concat(bothLogs, stores, withoutRepair),
		cause:    corruptBoth("IDENTITY"),
		follow:   replaceNode,
		harmless: corruptOne("IDENTITY"),
	},
	remedy{
		name:   "a missing list of groups",
		advice: []string{"the file %s is missing: replace the node by one with a new node ID"},
		on:     []service{onPlacedStore},
		cause: func(w *world) {
			splitAndStop(w)
			w.remove(2, "NODE-GROUPS*")
			w.failToStart(2)
		},
		follow: replaceNode,
		harmless: func(w *world) {
			splitAndStop(w)
			w.remove(2, "NODE-GROUPS")
			w.start(2)
		},
	},
)

// corruptMetadata returns the row for a file that a node can learn again.
func corruptMetadata(file string, on ...service) remedy {
	return remedy{
		name:   "a corrupt " + file,
		advice: []string{`run "tenet node unblock --dir DIR corrupt", and the node will learn its content again`},
		manual: []quote{{failures, "[unblock](#unblock-a-node) the node with the reason `corrupt`"}},
		on:     on,
		cause: func(w *world) {
			w.add() // the node's configuration does not have this peer
			corruptBoth(file)(w)
		},
		follow: unblockCorrupt,
		harmless: func(w *world) {
			w.add()
			corruptOne(file)(w)
		},
	}
}

// splitAndStop stops node 2 after it has created a group for a new shard.
func splitAndStop(w *world) {
	w.must(w.node(1).(storeNode).Shards().Split(w.ctx(), "2"))
	w.pass(10 * time.Second)
	w.stop(2)
}

func corruptBoth(file string) func(*world) {
	return func(w *world) {
		w.stop(2)
		w.corrupt(2, file)
		w.corrupt(2, file+".copy")
		w.failToStart(2)
	}
}

// corruptOne leaves the copy intact. The command must refuse to remove it.
func corruptOne(file string) func(*world) {
	return func(w *world) {
		w.stop(2)
		w.corrupt(2, file)
		w.refused(w.unblock(2, "corrupt"))
		w.start(2)
	}
}

func unblockCorrupt(w *world) {
	w.must(w.unblock(2, "corrupt"))
	w.start(2)
}

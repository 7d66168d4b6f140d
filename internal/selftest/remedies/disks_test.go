//go:build extended

package remedies

import "github.com/tenet-go/tenet/replicated"

const failures = "operate/failures.md"

// The remedies for a disk that is corrupt, lost or old.
var _ = register(
	remedy{
		name:   "a corrupt log",
		advice: []string{"Do not delete the file: the node would forget its votes. See docs/operate/failures.md"},
		manual: []quote{{failures, "Run `repair`, which renames the files."}},
		on:     bothLogs,
		cause:  corruptLog,
		follow: func(w *world) {
			w.must(replicated.Repair(w.config(2)))
			w.start(2)
			w.await("the node is ready", w.replica(2).Ready)
			w.remove(2, "log/*.damaged")
		},
		harmless: losePower,
	},
	remedy{
		name:     "a lost disk",
		advice:   []string{"an empty data directory needs a new one. See %s"},
		manual:   []quote{{failures, "Remove the node first, and then add one with a new node ID."}},
		on:       bothLogs,
		cause:    loseDisk,
		follow:   func(w *world) { w.replace(2) },
		harmless: losePower,
	},
)

// corruptLog leaves node 2 stopped, with a corrupt log.
func corruptLog(w *world) {
	w.stop(2)
	w.corrupt(2, "log/*.wal")
	w.failToStart(2)
}

// loseDisk leaves node 2 stopped, after a start on an empty disk.
func loseDisk(w *world) {
	w.crash(2)
	w.emptyDisk(2)
	w.failToStart(2)
}

// losePower crashes node 2, which misses a write and then returns on its disk.
func losePower(w *world) {
	w.crash(2)
	w.write(1)
	w.start(2)
}

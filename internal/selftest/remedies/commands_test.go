//go:build extended

package remedies

import (
	"errors"
	"os/exec"

	"github.com/tenet-go/tenet/replicated"
)

// The remedies that only the offline commands of cmd/tenet print.
var _ = register(
	remedy{
		name:      "the command repair",
		advice:    []string{"Start the node. When it is ready, delete the *.damaged files under %s"},
		on:        []service{onRaft},
		realFiles: true,
		cause: func(w *world) {
			corruptLog(w)
			w.must(w.offline(2, "repair", "--log=raft", "--yes"))
		},
		follow: func(w *world) {
			w.start(2)
			w.await("the node is ready", w.replica(2).Ready)
			w.remove(2, "log/*.damaged")
			w.remove(2, "blobs-1/*.damaged")
		},
		// The operator does not confirm.
		harmless: func(w *world) {
			w.stop(2)
			w.refused(w.offline(2, "repair", "--log=raft"))
			w.start(2)
		},
	},
	remedy{
		name:      "the command repair on a store",
		advice:    []string{"Leave node %[2]s stopped, and replace it."},
		on:        []service{onStore},
		realFiles: true,
		cause: func(w *world) {
			corruptLog(w)
			w.refused(w.offline(2, "repair", "--log=raft", "--yes"))
		},
		follow:   replaceNode,
		harmless: inspectStore,
	},
	remedy{
		name:      "the command recover on a store",
		advice:    []string{"after the loss of a majority, restore a backup"},
		on:        []service{onStore},
		realFiles: true,
		cause: func(w *world) {
			backUpStore(w)
			w.crash(1, 2, 3)
			w.refused(w.offline(1, "recover", "--yes"))
		},
		follow:   func(w *world) { restoreStore(w, 1, 2, 3) },
		harmless: inspectStore,
	},
	remedy{
		name:      "the command detach on a store",
		advice:    []string{"restore a backup with another --cluster"},
		on:        []service{onStore},
		realFiles: true,
		cause: func(w *world) {
			backUpStore(w)
			w.stop(1, 2, 3)
			w.refused(w.offline(1, "detach", "--copy-of=tenet", "--cluster=staging", "--yes"))
		},
		follow: func(w *world) {
			w.edit = func(c *replicated.Config) { c.Cluster = "staging" }
			restoreStore(w, 1, 2, 3)
		},
		harmless: inspectStore,
	},
)

// offline runs a subcommand of "tenet node" on a real data directory. Virtual time
// stands still meanwhile.
func (w *world) offline(id nodeID, command string, flags ...string) error {
	return w.tenetNode(append([]string{command, "--dir=" + w.servers[id].dir}, flags...)...)
}

func (w *world) tenetNode(args ...string) error {
	command := []string{"run", "github.com/tenet-go/tenet/cmd/tenet", "node"}
	out, err := exec.Command("go", append(command, args...)...).CombinedOutput()
	w.said.add(string(out))
	if err != nil {
		return errors.Join(err, errors.New(string(out)))
	}
	return nil
}

// inspectStore runs an offline command that a store refuses too, but with advice that discards nothing.
func inspectStore(w *world) {
	w.stop(2)
	w.refused(w.tenetNode("inspect", w.servers[2].dir))
	w.start(2)
}

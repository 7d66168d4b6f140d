//go:build extended

package remedies

import (
	"context"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/replicated"
)

const mountAdvice = "Is its volume mounted? If not, mount it, and restart the node."

// withInit has one service for each way in which an empty node waits.
var withInit = slices.Concat(bothLogs, []service{onNames}, stores, withoutRepair)

// The remedies for an empty node.
var _ = register(
	remedy{
		name:     "volumes that are not mounted",
		advice:   []string{mountAdvice},
		manual:   []quote{{failures, "correct that, and restart the node. Nothing was lost"}},
		on:       withInit,
		cause:    func(w *world) { unmount(w, 1, 2) },
		follow:   remount,
		harmless: losePower,
	},
	remedy{
		name:     "all volumes are not mounted",
		advice:   []string{mountAdvice},
		on:       withInit,
		cause:    func(w *world) { unmount(w, 1, 2, 3) },
		follow:   remount,
		harmless: losePower,
	},
	remedy{
		name:   "a new cluster",
		advice: []string{`start all initial members, and run "tenet node init %s" once`},
		on:     withInit,
		cause: func(w *world) {
			unmount(w, 1, 2, 3)
			w.acknowledged = nil
		},
		follow: func(w *world) {
			w.init(2)
			if w.service.found != nil {
				w.service.found(w)
			}
		},
		harmless: losePower,
	},
	remedy{
		name:     "a lone founder on a new disk",
		advice:   []string{`start this one with a new ID and Join (flag -join), and add it`},
		on:       bothLogs,
		nodes:    1,
		cause:    wipeFounder,
		follow:   func(w *world) { w.stop(1); w.replace(1) },
		harmless: partitionFounder,
	},
	remedy{
		name:     "a lone named founder on a new disk",
		advice:   []string{"start a member, and this node joins by itself"},
		on:       []service{onNames},
		nodes:    1,
		cause:    wipeFounder,
		follow:   func(w *world) { w.node(1) },
		harmless: partitionFounder,
	},
	remedy{
		name:   "a new node that was started without Join",
		advice: []string{`start this one with a new ID and Join (flag -join), and add it`},
		on:     bothLogs,
		cause: func(w *world) {
			id := w.newJoiner()
			w.servers[id].join = false
			w.start(id)
		},
		follow: func(w *world) {
			w.stop(4)
			w.servers[4].join = true
			w.service.change(w, nil, 4)
		},
		harmless: func(w *world) { w.add() },
	},
)

// init runs "tenet node init" at a node, and waits for all nodes to start.
func (w *world) init(at nodeID) {
	w.t.Helper()
	created, err := replicated.Init(w.ctx(), w.address(at), replicated.ClientConfig{Network: w.network("operator")})
	w.must(err)
	require.False(w.t, created.Existed)
	for _, id := range w.running() {
		w.node(id)
	}
}

// unmount restarts some machines without their volumes, while the others are down.
func unmount(w *world, ids ...nodeID) {
	w.crash(1, 2, 3)
	w.volumes = map[nodeID]*disktest.Disk{}
	for _, id := range ids {
		w.volumes[id] = w.servers[id].disk
	}
	w.emptyDisk(ids...)
	w.launch(ids...)
	w.pass(time.Minute)
	requireNoWrite(w, ids[0])
}

func remount(w *world) {
	w.stop(1, 2, 3)
	for id, volume := range w.volumes {
		w.servers[id].disk = volume
	}
	w.start(1, 2, 3)
}

// requireNoWrite checks that a node is still starting, or refuses a write.
func requireNoWrite(w *world, id nodeID) {
	select {
	case <-w.servers[id].process.started:
	default:
		return
	}
	ctx, cancel := w.rt.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	require.ErrorIs(w.t, w.node(id).write(ctx, 0), replicated.ErrNoCluster)
}

// growFromFounder adds nodes 2 and 3 to a cluster of one.
func growFromFounder(w *world) {
	w.write(w.add())
	w.write(w.add())
	w.pass(time.Minute) // a named node gets its vote
}

// wipeFounder restarts node 1 on a new disk, behind a partition.
func wipeFounder(w *world) {
	growFromFounder(w)
	w.crash(1)
	w.emptyDisk(1)
	w.isolate(1)
	w.launch(1)
	w.pass(time.Minute)
	requireNoWrite(w, 1)
	w.rejoin(1)
}

func partitionFounder(w *world) {
	growFromFounder(w)
	w.crash(1)
	w.isolate(1)
	w.start(1)
	w.pass(time.Minute)
	w.rejoin(1)
}

//go:build extended

package remedies

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The remedies for a member that holds the others back, or was started wrongly.
var _ = register(
	remedy{
		name:   "a learner that cannot apply the log",
		advice: []string{"fix the cause, restart the node and repeat the change, or remove the node"},
		manual: []quote{{members, "To give up instead, remove the node."}},
		on:     bothLogs,
		cause: func(w *world) {
			id := w.newJoiner()
			w.servers[id].bug = panics
			w.start(id)
			w.refused(w.replica(1).Add(w.ctx(), replicated.Member{ID: id, Address: w.address(id)}))
		},
		follow: func(w *world) {
			w.must(w.replica(1).Remove(w.ctx(), 4))
			w.stop(4)
		},
		harmless: func(w *world) { w.add() },
	},
	remedy{
		name:    "a dead voter that a spare has replaced",
		manual:  []quote{{members, "If it is gone for good, remove it, because it holds back"}},
		on:      bothLogs,
		prepare: replaceDeadSoon,
		cause: func(w *world) {
			addMember(w, replicated.Learner)
			w.crash(2)
			w.pass(2 * time.Minute)
		},
		follow: func(w *world) { w.must(w.replica(1).Remove(w.ctx(), 2)) },
	},
	remedy{
		name:   "a dead member that prevents a compaction",
		advice: []string{"fix or remove them, and compact again"},
		manual: []quote{{"operate/cluster.md", "bring it back with the build that it ran, or [remove it](membership.md)"}},
		on:     bothLogs,
		cause: func(w *world) {
			w.crash(2)
			w.refused(compactThroughClient(w))
		},
		follow: func(w *world) {
			w.must(w.replica(1).Remove(w.ctx(), 2))
			w.must(compactThroughClient(w))
		},
		harmless: func(w *world) {
			losePower(w)
			w.must(compactThroughClient(w))
		},
	},
	remedy{
		name:   "a named node that only the first shard has removed",
		advice: []string{`if that lasts, complete its removal by running "tenet node add" for a current member`},
		on:     []service{onNamedStore},
		nodes:  4,
		cause: func(w *world) {
			// This is "tenet node remove --group 1" of release 7.
			first := w.node(1).(storeNode).Shards().Nodes()[0]
			w.must(first.Remove(w.ctx(), w.node(4).(storeNode).Status().ID))
			w.refused(w.awaitFailure(4))
			w.launch(4)
		},
		follow: func(w *world) { changeWholeStore(w) },
		harmless: func(w *world) {
			id := w.node(4).(storeNode).Status().ID
			w.crash(4)
			changeWholeStore(w, id)
			w.pass(time.Minute) // the members record the removal, so the node learns of it at its start
			w.start(4)
		},
	},
	remedy{
		name:   "a witness that is to become a voter",
		advice: []string{"and cannot become a %v: add a node with a new ID"},
		on:     []service{onRaft},
		cause: func(w *world) {
			addMember(w, replicated.Witness)
			w.refused(w.replica(1).Promote(w.ctx(), 4))
		},
		follow: func(w *world) {
			w.stop(4)
			w.replace(4)
		},
		harmless: func(w *world) {
			addMember(w, replicated.Learner)
			w.must(w.replica(1).Promote(w.ctx(), 4))
		},
	},
	remedy{
		name:   "a member of counters with a mistyped address",
		advice: []string{"it is already joining at %q: if that is wrong, evict it, and use a new ID"},
		on:     []service{onCounters},
		cause: func(w *world) {
			id := w.newJoiner()
			w.refused(w.node(1).(countersNode).AddMember(w.ctx(), id, "mistyped:1"))
			w.refused(w.node(1).(countersNode).AddMember(w.ctx(), id, w.address(id)))
		},
		follow: func(w *world) { w.replace(4) },
		harmless: func(w *world) {
			id := w.newJoiner()
			w.refused(w.node(1).(countersNode).AddMember(w.ctx(), id, w.address(id))) // it does not run yet
			w.start(id)
		},
	},
	remedy{
		name:   "other session limits",
		manual: []quote{{"operate/cluster.md", "[take a backup, and restore it](backup.md) on all nodes with the same"}},
		on:     repairable,
		cause:  func(w *world) { w.takeBackup(1) },
		follow: func(w *world) {
			w.stop(1, 2, 3)
			w.edit = func(c *replicated.Config) { c.Limits = rsm.Limits{Sessions: 100, Outstanding: 64, Idle: 60_000} }
			w.restore(1, 2, 3)
			w.start(1, 2, 3)
		},
	},
	remedy{
		name:   "a first start with the wrong log",
		manual: []quote{{"operate/cluster.md", "Correct the configuration, and restart that node."}},
		on:     []service{onRaft},
		cause: func(w *world) {
			// The story begins again, with a new cluster.
			w.stop(1, 2, 3)
			w.emptyDisk(1, 2, 3)
			w.acknowledged = nil
			w.servers[3].edit = func(c *replicated.Config) { c.Log = replicated.MultiPaxos }
			w.start(1, 2, 3)
			_, err := replicated.Init(w.ctx(), w.address(1), replicated.ClientConfig{Network: w.network("operator")})
			require.ErrorContains(w.t, err, "log multipaxos")
		},
		follow: func(w *world) {
			w.stop(3)
			w.servers[3].edit = nil
			w.start(3)
			w.init(1)
		},
	},
	remedy{
		name:   "a clone whose original has moved",
		advice: []string{"To move a node, stop it, and copy its directory again."},
		on:     []service{onRaft, onNames},
		cause:  startClone,
		follow: func(w *world) {
			w.stop(2)
			w.servers[2].disk = w.copyDisk(2)
			moveNode(w)
		},
		harmless: func(w *world) {
			w.stop(2)
			moveNode(w)
		},
	},
	remedy{
		name:   "a clone whose original is gone",
		advice: []string{"If that process is gone, empty this directory, and see %s."},
		on:     []service{onRaft},
		cause:  startClone,
		follow: func(w *world) {
			w.crash(2)
			replaceNode(w)
		},
		harmless: losePower,
	},
	remedy{
		name:   "an old copy that only the counters reveal",
		advice: []string{"it runs on an old copy of its data directory: evict it, and add a new node"},
		on:     []service{onCounters},
		cause: func(w *world) {
			// Only a membership change since the copy makes the node's state unusable.
			old := w.copyDisk(2)
			extra := w.add()
			w.must(w.node(1).(countersNode).RemoveMember(w.ctx(), extra))
			w.stop(extra)
			w.await("the change has ended", w.noProblems)
			w.crash(2)
			w.servers[2].disk = old
			startUnseen(w)
		},
		follow:   replaceNode,
		harmless: moveDisk,
	},
	remedy{
		name:     "a stalled disk of a store",
		unseeded: true,
		advice:   []string{"this node's disk takes %v for a write; check the disk, or replace the node"},
		on:       []service{onStore},
		cause: func(w *world) {
			w.servers[2].disk.Stall("log/*")
			writeCausally(w)
		},
		follow: func(w *world) {
			w.crash(2)
			replaceNode(w)
		},
		harmless: writeCausally,
	},
)

// addMember adds node 4.
func addMember(w *world, kind replog.Kind) {
	id := w.newJoiner()
	w.start(id)
	w.must(w.replica(1).Add(w.ctx(), replicated.Member{ID: id, Address: w.address(id), Kind: kind}))
}

// changeWholeStore is "tenet node remove". Without nodes, it is "tenet node add" for a member.
func changeWholeStore(w *world, remove ...nodeID) {
	client, err := cluster.Dial(w.ctx(), []string{w.address(1)}, replicated.ClientConfig{Network: w.network("operator")})
	w.must(err)
	all, err := client.Members(w.ctx())
	w.must(err)
	all = slices.DeleteFunc(all, func(m cluster.Member) bool { return slices.Contains(remove, m.ID) })
	w.must(client.Change(w.ctx(), all...))
	w.must(client.Close(w.ctx()))
}

// compactThroughClient is "tenet node compact".
func compactThroughClient(w *world) error {
	ctx, cancel := w.rt.WithTimeout(w.ctx(), 30*time.Second)
	defer cancel()
	client, err := replicated.Dial(ctx, []string{w.address(1)}, replicated.ClientConfig{Network: w.network("operator")})
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // it has proposed nothing
	_, err = client.Compact(ctx)
	return err
}

// startClone starts a copy of the directory of node 2 on another machine, which refuses.
func startClone(w *world) {
	w.pass(10 * time.Second)
	clone := w.newServer()
	s := w.servers[clone]
	s.disk = w.copyDisk(2)
	s.peers = w.peersOf(1, 3)
	s.peers[2] = w.address(clone)
	s.edit = func(c *replicated.Config) {
		c.ID = 2
		if w.service.named {
			c.Naming.Name = "n2"
		}
	}
	w.failToStart(clone)
}

// moveNode starts the stopped node 2 at another address, and tells the others.
func moveNode(w *world) {
	w.servers[2].host = "moved"
	for _, id := range w.founders {
		w.servers[id].peers = w.peersOf(w.founders...)
	}
	w.start(2)
	if !w.service.named {
		w.restart(1)
		w.restart(3)
	}
}

// writeCausally makes calls with a deadline of one second at node 2 of a store.
func writeCausally(w *world) {
	keys := w.node(2).(storeNode).Weak(kv.Causal)
	for range 30 {
		ctx, cancel := w.rt.WithTimeout(w.ctx(), time.Second)
		_ = writeWeak(ctx, keys, 0) // the problems tell whether it was late
		cancel()
		w.listen(w.ctx())
	}
}

//go:build extended

package remedies

import (
	"bytes"
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// The remedies for a start or a command that is refused.
var _ = register(
	remedy{
		name:   "a record of results that cannot be read",
		advice: []string{`remove the cause, or run "tenet node unblock --dir DIR results" to start without checking the replay`},
		on:     bothLogs,
		cause: func(w *world) {
			w.stop(2)
			// The fault is in this file's sectors, so it ends with the file.
			w.failReads(2, syscall.EIO, isResults)
			w.failToStart(2)
		},
		follow: func(w *world) {
			w.must(w.unblock(2, "results"))
			w.servers[2].edit = nil
			w.start(2)
		},
		harmless: func(w *world) {
			w.stop(2)
			w.failReads(2, syscall.EACCES, isResults)
			w.failToStart(2)
			w.refused(w.unblock(2, "results"))
			w.servers[2].edit = nil
			w.start(2)
		},
	},
	remedy{
		name:   "a record of a repair that cannot be read",
		manual: []quote{{failures, "**do not repair or replace the node** because of them"}},
		on:     []service{onDatabase},
		cause: func(w *world) {
			w.stop(2)
			w.must(metafile.WritePlain(w.folder(2, "."), "QUARANTINE-1", []byte("node 2 has diverged")))
			repairDiverged(w)
			w.stop(2)
			w.failReads(2, syscall.EACCES, func(file string) bool { return file == "DISCARDED-1" })
			w.launch(2)
			err := w.awaitFailure(2)
			require.ErrorContains(w.t, err, "as with chown -R")
			require.NotContains(w.t, err.Error(), "repair the node")
		},
		follow: func(w *world) {
			w.servers[2].edit = nil
			w.start(2)
		},
	},
	remedy{
		name:   "a detector on the disk of an earlier group, with its own disk at hand",
		advice: []string{"it had a different data directory before; start it on that one"},
		on:     []service{onSeededDetector},
		cause:  swapDetectorDisk,
		follow: func(w *world) {
			w.servers[2].disk = w.spareDisk
			w.start(2)
		},
		harmless: losePower,
	},
	remedy{
		name:     "a detector on the disk of an earlier group, whose own disk is lost",
		advice:   []string{"start it on that one, or on an empty one with a new node ID"},
		on:       []service{onSeededDetector},
		cause:    swapDetectorDisk,
		follow:   reuseMachine,
		harmless: losePower,
	},
	remedy{
		name:    "a removed node that cannot hand over its writes",
		advice:  []string{"to give up the writes that only this node has, empty its data directory"},
		on:      []service{onNamedStore},
		prepare: replaceDeadSoon,
		cause: func(w *world) {
			removeFourthNode(w)
			w.corrupt(4, "log/*.wal")
			w.failToStart(4)
		},
		follow: func(w *world) {
			w.emptyDisk(4)
			w.start(4)
		},
		harmless: func(w *world) {
			removeFourthNode(w)
			w.start(4)
		},
	},
	remedy{
		name:    "limits that no client can use",
		advice:  []string{"restore a backup with other limits"},
		on:      bothLogs,
		prepare: func(w *world) { allowOutstanding(w, 1<<47+1) },
		cause:   func(w *world) { w.refused(callAsClient(w)) },
		follow:  func(w *world) { restoreWithOutstanding(w, rsm.DefaultLimits.Outstanding) },
		// This is the highest limit that clients can use.
		harmless: func(w *world) { restoreWithOutstanding(w, 1<<47) },
	},
	remedy{
		name:   "a backup that does not fit into the shards",
		advice: []string{"restore into empty directories, with more Splits or a ReplicationFactor"},
		on:     []service{onStore},
		cause: func(w *world) {
			backUpLargeKeys(w, 15)
			w.splits = []string{"z"}
			for _, id := range w.founders {
				w.emptyDisk(id)
				_, err := cluster.Restore(w.storeConfig(w.config(id), 0), bytes.NewReader(w.backup))
				w.must(err)
			}
			w.launch(1, 2, 3)
		},
		follow: func(w *world) {
			w.stop(1, 2, 3)
			w.splits = []string{"3", "z"}
			restoreStore(w, 1, 2, 3)
		},
		harmless: func(w *world) {
			backUpLargeKeys(w, 5)
			w.splits = []string{"z"}
			restoreStore(w, 1, 2, 3)
		},
	},
	remedy{
		name:   "a recovery from a node that lacks a group, and the group is kept",
		advice: []string{"has not: recover the former, or omit it to continue without that group"},
		on:     []service{onServer},
		cause:  refuseRecoveryWithoutGroup,
		follow: func(w *world) {
			w.must(w.recoverFrom(2, 1))
			w.start(2)
			require.Equal(w.t, []uint64{extraGroup}, w.node(2).(serverNode).server.Groups())
		},
		harmless: func(w *world) {
			createGroup(w, 1)
			w.crash(1, 2, 3)
			recoverLongerLog(w)
		},
	},
	remedy{
		name:   "a recovery from a node that lacks a group, and the group is given up",
		advice: []string{"has not: recover the former, or omit it to continue without that group"},
		on:     []service{onServer},
		cause:  refuseRecoveryWithoutGroup,
		follow: func(w *world) {
			w.must(w.recoverFrom(1))
			w.start(1)
		},
		harmless: func(w *world) {
			w.crash(1, 2, 3)
			recoverLongerLog(w)
		},
	},
	remedy{
		name:     "commands that differ",
		advice:   []string{"do not restart or repair any node"},
		on:       []service{onRaft},
		cause:    mixTwoHistories,
		follow:   keepFirstHistory,
		harmless: loseUncommittedWrite,
	},
)

func isResults(file string) bool { return path.Base(file) == "RESULTS" }

// mixTwoHistories runs nodes 2 and 3 twice from the same disks. Node 1 has the log of the
// first run, and meets the second. Both runs have one term, so their logs look alike to Raft.
func mixTwoHistories(w *world) {
	w.crash(1, 2, 3)
	second, third := w.copyDisk(2), w.copyDisk(3)
	// Only node 2 campaigns, so no split vote raises the term.
	w.servers[3].edit = func(c *replicated.Config) { c.ElectionTimeout = 10 * time.Second }
	w.start(2, 3)
	w.write(2, 2, 2)
	w.start(1)
	w.await("node 1 has the first history", w.compareStates)
	kept := slices.Clone(w.acknowledged) // the operator will choose that history
	w.crash(1, 2, 3)

	w.remove(1, "NODE-HISTORY*") // otherwise it would show the others to be old copies
	w.servers[2].disk = second
	w.servers[3].disk = third
	w.start(2, 3)
	w.write(2, 3, 2, 3, 2, 3) // two sessions, so the results differ too
	w.failToStart(1)
	w.acknowledged = kept
}

// swapDetectorDisk founds the group again, and starts node 2 on its disk of the first group.
// The groups have different addresses, so that only the seed can object, and no peer's handshake.
func swapDetectorDisk(w *world) {
	w.crash(1, 2, 3)
	earlier := w.servers[2].disk
	for _, id := range w.founders {
		w.servers[id].host += "-again"
	}
	for _, id := range w.founders {
		w.servers[id].peers = w.peersOf(w.founders...)
	}
	startAnew(w)
	w.await("all members know each other", w.compareStates)
	w.crash(2)
	w.spareDisk = w.servers[2].disk
	w.servers[2].disk = earlier
	w.servers[2].edit = func(c *replicated.Config) {
		c.Network = w.network("n2")
		c.Peers[2] = "n2:1"
	}
	w.failToStart(2)
	w.servers[2].edit = nil
}

// removeFourthNode adds a named node, and leaves it stopped after it has learned of its removal.
func removeFourthNode(w *world) {
	extra := w.add()
	w.write(extra)
	w.await("the node is a member", w.noProblems)
	w.isolate(extra)
	w.pass(2 * time.Minute)
	w.rejoin(extra)
	w.refused(w.awaitFailure(extra))
}

func allowOutstanding(w *world, commands uint64) {
	w.edit = func(c *replicated.Config) {
		c.Limits = rsm.DefaultLimits
		c.Limits.Outstanding = commands
	}
}

func restoreWithOutstanding(w *world, commands uint64) {
	w.takeBackup(1)
	w.stop(1, 2, 3)
	allowOutstanding(w, commands)
	w.restore(1, 2, 3)
	w.start(1, 2, 3)
	w.must(callAsClient(w))
}

func callAsClient(w *world) error {
	client, err := replicated.Dial(w.ctx(), []string{w.address(1)}, replicated.ClientConfig{Network: w.network("client")})
	if err != nil {
		return err
	}
	_, err = client.Do(w.ctx(), "0")
	return errors.Join(err, client.Close())
}

// backUpLargeKeys leaves a store stopped. Each of its two shards has room for about
// 25 large keys, and has some.
func backUpLargeKeys(w *world, perShard int) {
	const keyBytes = 2000
	store := w.node(1).(storeNode)
	w.must(store.Shards().Resize(w.ctx(), kv.Limits{Total: 25 * keyBytes, History: keyBytes}))
	for _, prefix := range []string{"0", "a"} {
		for i := range perShard {
			_, err := kv.In[int](store.Store, prefix).Put(w.ctx(), strings.Repeat("k", keyBytes+i), 0)
			w.must(err)
		}
	}
	backUpStore(w)
	w.stop(1, 2, 3)
}

// onServer has its list in one group of a replicated.Server, which can have others.
var onServer = service{name: "server", start: startServer, change: changeMembers}

const extraGroup = 10

type serverNode struct {
	listNode
	server *replicated.Server
}

func startServer(ctx context.Context, _ *world, c replicated.Config) (node, error) {
	s, err := replicated.Open(c)
	if err != nil {
		return nil, err
	}
	app := new(list)
	n, err := s.Start(ctx, 1, app)
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return serverNode{listNode{replica{n}, app}, s}, nil
}

func (s serverNode) Shutdown(ctx context.Context) error {
	return errors.Join(s.listNode.Shutdown(ctx), s.server.Close())
}

// createGroup creates a group whose only member is this node.
func createGroup(w *world, id nodeID) {
	n, err := w.node(id).(serverNode).server.Create(w.ctx(), extraGroup, []nodeID{id}, new(list))
	w.must(err)
	_, err = n.Do(w.ctx(), "0")
	w.must(err)
}

func refuseRecoveryWithoutGroup(w *world) {
	createGroup(w, 2)
	w.crash(1, 2, 3)
	w.refused(w.recoverFrom(1, 2))
}

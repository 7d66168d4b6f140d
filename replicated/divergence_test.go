package replicated_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

type resultChange struct{ before, after answer }

func (b *builds) startAllAnswering(a answer) {
	for _, id := range b.founded.IDs() {
		b.start(id, &answeringQueue{answer: a})
	}
}

func TestARollingDeployMayChangeTheFormOfAResult(t *testing.T) {
	for name, change := range map[string]resultChange{
		"the order of fields":       {typedAnswer(nil, inOrder), typedAnswer(nil, reordered)},
		"the text of an error":      {rejecting(errBusy), rejecting(fmt.Errorf("try later: %w", errBusy))},
		"a text without a sentinel": {rejecting(errors.New("no")), rejecting(errors.New("never"))},
		"invalid UTF-8 in Go 1.27":  {encodedAs(`"a\ufffd"`), encodedAs("\"a\ufffd\"")},
		"fields, own codec":         {typedAnswer(ownCodec[jobReceipt]{}, inOrder), typedAnswer(ownCodec[reorderedReceipt]{}, reordered)},
	} {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(_ *testing.T, b *builds) {
				b.startAllAnswering(change.before)
				b.offer(1, 5)
				for i, id := range b.founded.IDs() {
					b.restart(id, &answeringQueue{answer: change.after})
					b.offer(id, 5)
					b.allAgree(10 + 5*i)
				}
				b.endsWell(20, 2, func() jobCounter { return &answeringQueue{answer: change.after} })
			})
		})
	}
}

// Node 3 is down at first, so the others store their hashes, and it compares with those.
func TestStoredHashesIgnoreTheOrderOfFields(t *testing.T) {
	for name, open := range map[string]func(*jobTable, answer) jobCounter{
		"beside a snapshot": func(_ *jobTable, a answer) jobCounter { return &answeringQueue{answer: a} },
		"in a database": func(table *jobTable, a answer) jobCounter {
			return storedAnsweringQueue{openQueue[firstJob](table), a}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(t *testing.T, b *builds) {
				tables := map[machine.NodeID]*jobTable{}
				for _, id := range b.founded.IDs() {
					tables[id] = &jobTable{records: map[uint32]string{}}
					b.start(id, open(tables[id], typedAnswer(nil, inOrder)))
				}
				b.offer(3, 1)
				b.allAgree(1)
				b.stop(3)
				b.offer(1, 100)
				for id := range machine.NodeID(2) {
					b.serves(id+1, 101)
					require.NoError(t, b.nodes[id+1].Compact())
				}
				b.stopAll()

				for _, id := range b.founded.IDs() {
					b.start(id, open(tables[id], typedAnswer(nil, reordered)))
				}
				b.allAgree(101)
			})
		})
	}
}

func TestAChangedResultIsUndoneByTheEarlierBuild(t *testing.T) {
	first := typedAnswer(nil, inOrder)
	another := func(r jobReceipt) answer {
		return typedAnswer(nil, func(n int) (jobReceipt, error) { return jobReceipt{Jobs: r.Jobs + n, Queues: r.Queues}, nil })
	}
	for name, change := range map[string]resultChange{
		"a value":               {first, another(jobReceipt{Jobs: 1, Queues: []string{"a", "b"}})},
		"the order of an array": {first, another(jobReceipt{Queues: []string{"b", "a"}})},
		"the outcome":           {first, rejecting(errBusy)},
		"the sentinel":          {rejecting(errBusy), rejecting(errClosed)},
		"a lost sentinel":       {rejecting(errBusy), rejecting(errors.New(errBusy.Error()))},
		"fields, untyped":       {untyped(first), untyped(typedAnswer(nil, reordered))},
		"a text, untyped":       {untyped(rejecting(errors.New("no"))), untyped(rejecting(errors.New("never")))},
	} {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(t *testing.T, b *builds) {
				earlier := func() jobCounter { return &answeringQueue{answer: change.before} }
				b.startAllAnswering(change.before)
				b.offer(2, 5)
				b.serves(2, 5)
				b.stop(2)
				// The node has no record of these.
				b.offer(1, 5)

				b.start(2, &answeringQueue{answer: change.after})
				require.ErrorContains(t, b.stopsInReplay(2), "start the earlier build")

				b.restart(2, earlier())
				b.endsWell(10, 2, earlier)
			})
		})
	}
}

// A supervisor restarts the faulty build. An application that is not deterministic would
// do the same. The peers no longer have the results to compare with.
func TestARestartDoesNotServeTheWrongStateAgain(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		startAllWith[firstJob](b)
		b.submit(2, 5)
		b.restart(2, &faultyQueue{twice: 7})
		b.serves(2, 5)
		b.submit(1, 5)
		index := b.diverges(2).Index
		b.stop(2)

		for _, id := range []machine.NodeID{1, 3} {
			require.NoError(t, b.nodes[id].Compact())
			b.stop(id)
			b.loseHashes(id)
			b.start(id, correctQueue())
			time.Sleep(5 * time.Second) // virtual
		}
		for range 2 {
			n := b.start(2, &faultyQueue{twice: 7})
			require.Error(t, n.Read(b.ctx(), func() { t.Error("node 2 serves a read") }))
			require.Equal(t, index, b.diverges(2).Index)
			b.stop(2)
		}

		b.start(2, correctQueue())
		b.endsWell(10, 2, correctQueue)
	})
}

// No command has shown the fault until two of three nodes had it.
func TestARollbackOfTheMajorityReleasesTheCorrectNode(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		b.start(1, &faultyQueue{twice: 3})
		b.start(2, &faultyQueue{twice: 3})
		b.start(3, correctQueue())
		b.submit(1, 5)
		require.False(t, b.diverges(3).Quarantined)

		// Callers have got the results of the faulty build, so the rollback needs consent.
		b.restart(1, correctQueue())
		_ = b.stopsInReplay(1)
		b.restart(3, correctQueue())
		b.restartAccepting(1, correctQueue())
		require.NoError(t, b.nodes[1].Read(b.ctx(), func() {}))
		b.restart(3, correctQueue())
		b.serves(3, 5)
		require.False(t, b.diverges(2).Quarantined)
		b.restart(2, correctQueue())
		require.NotZero(t, b.serves(1, 5).ReplayDiffers, "callers have got the other results")

		for _, id := range b.founded.IDs() {
			b.serves(id, 5)
			require.NoError(t, b.nodes[id].Compact())
			b.restart(id, correctQueue())
		}
		b.endsWell(5, 3, correctQueue)
	})
}

// All nodes have restarted with the faulty build, so the first that is rolled back stops.
// This follows operate/failures.md#A node with other results.
func TestARollbackOfAllNodesNeedsNoRepair(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		for _, id := range b.founded.IDs() {
			b.start(id, &faultyQueue{twice: 3})
		}
		b.submit(1, 5)

		b.restartAccepting(1, correctQueue())
		require.ErrorContains(t, b.diverges(1), "if the other nodes run a faulty build, roll them back too")
		b.restartAccepting(2, correctQueue())
		require.NoError(t, b.nodes[2].Read(b.ctx(), func() {}))
		b.restart(1, correctQueue())
		b.serves(1, 5)
		b.restartAccepting(3, correctQueue())

		for _, id := range b.founded.IDs() {
			b.serves(id, 5)
			require.NoError(t, b.nodes[id].Compact())
			b.restart(id, correctQueue())
		}
		b.endsWell(5, 3, correctQueue)
	})
}

func TestTheClusterCanBeRecoveredFromTheCorrectNode(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		b.start(1, correctQueue())
		b.start(2, &faultyQueue{twice: 3})
		b.start(3, &faultyQueue{twice: 3})
		b.submit(2, 5)
		_ = b.diverges(1)
		b.stopAll()

		b.founded = replicated.Peers{1: buildsAddress(1)}
		require.NoError(t, replicated.Recover(b.configOf(1)))
		b.start(1, correctQueue())
		b.endsWell(5, 1, correctQueue)
	})
}

// Node 3 is down, so the faulty build ends without a verdict.
func TestTheRecordsOfAMajorityOverruleThatOfAFaultyBuild(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		startAllWith[firstJob](b)
		b.submit(3, 1)
		b.stop(3)
		b.restart(2, &faultyQueue{twice: 3})
		b.submit(1, 4)
		require.Error(t, b.nodes[2].Ready(b.ctx()))
		b.stop(2)
		b.start(3, correctQueue())
		b.serves(3, 5)

		b.start(2, correctQueue())
		b.allAgree(5)

		// The record is corrected, so the next start needs no majority of other nodes.
		b.stop(3)
		b.restart(2, correctQueue())
		b.allServe(5)
		b.start(3, correctQueue())
		b.endsWell(5, 2, correctQueue)
	})
}

// A caller sends a new field without a version, and only one node can decode it.
func TestACommandThatOnlyTheNewBuildHasExecutedIsUndone(t *testing.T) {
	earlier := func() jobCounter { return new(jobQueue[jobWithoutTrace]) }
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		startAllWith[jobWithoutTrace](b)
		leader := b.leader()
		id := leader%3 + 1
		b.restart(id, correctQueue())
		b.offer(leader, 1)
		b.serves(id, 1)
		_, err := replicated.Typed[firstJob, int]{}.Do(b.ctx(), b.nodes[leader], firstJob{Trace: 1})
		require.ErrorIs(t, err, replicated.ErrUndecodable)
		require.False(t, b.diverges(id).Quarantined)

		b.restart(id, earlier())
		b.endsWell(1, id, earlier)
	})
}

// The leader's new build cannot decode a command, so it records a skip.
func TestACommandThatOnlyTheNewBuildHasSkippedIsExecuted(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		b.start(1, new(jobQueue[jobWithoutTrace]))
		b.start(2, correctQueue())
		b.start(3, correctQueue())
		b.offer(1, 1)
		b.allServe(1) // or else a node may copy the leader's skips as it catches up
		require.NoError(t, b.nodes[1].Transfer(b.ctx(), 1))
		for range 2 {
			_, err := replicated.Typed[firstJob, int]{}.Do(b.ctx(), b.nodes[1], firstJob{Trace: 1})
			require.ErrorIs(t, err, replicated.ErrUndecodable)
		}
		require.False(t, b.diverges(1).Quarantined)

		b.restart(1, correctQueue())
		b.endsWell(3, 1, correctQueue)
	})
}

func TestAFreshlyDeployedNodeStoresNoSnapshotBeforeTheComparison(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		startAllWith[firstJob](b)
		b.submit(2, 50)
		b.serves(2, 50)
		b.stop(2)
		b.acceptReplay(2) // so that only the peers can contradict the node

		// The replay alone makes a snapshot due.
		b.config.SnapshotBytes = 1024
		b.start(2, &faultyQueue{twice: 3})
		require.False(t, b.diverges(2).Quarantined)

		b.restart(2, correctQueue())
		b.endsWell(50, 2, correctQueue)
		require.NotZero(t, b.serves(2, 51).Snapshot, "a correct build takes it")
	})
}

func TestTheFirstSnapshotDoesNotWaitForANodeThatIsDown(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		startAllWith[firstJob](b)
		b.submit(2, 5)
		b.stop(3)
		b.restart(2, correctQueue())
		require.NoError(t, b.nodes[2].Read(b.ctx(), func() {}))

		begun := time.Now()
		require.NoError(t, b.nodes[2].Compact())
		require.Less(t, time.Since(begun), 100*time.Millisecond)
		require.NotZero(t, b.serves(2, 5).Snapshot)
	})
}

func TestAWrongSnapshotNeedsARepair(t *testing.T) {
	for name, restarts := range map[string]bool{"of this process": false, "of an earlier one": true} {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(t *testing.T, b *builds) {
				startAllWith[firstJob](b)
				b.submit(3, 1)
				b.stop(3) // so no majority can decide
				b.restart(2, &faultyQueue{twice: 3})
				b.submit(1, 4)
				require.Error(t, b.nodes[2].Ready(b.ctx()))
				require.NoError(t, b.nodes[2].Compact())
				if restarts {
					b.restart(2, correctQueue())
				}

				b.start(3, correctQueue())
				diverged := b.diverges(2)
				require.True(t, diverged.Quarantined)
				require.NotContains(t, diverged.Error(), "earlier build")
				b.stop(2)
				_, err := replicated.Start(b.ctx(), correctQueue(), b.configOf(2))
				require.ErrorIs(t, err, replicated.ErrDiverged)

				require.NoError(t, replicated.Repair(b.configOf(2)))
				b.start(2, correctQueue())
				b.endsWell(5, 2, correctQueue)
			})
		})
	}
}

func TestANodeThatCannotRecordTheVerdictIsQuarantined(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		startAllWith[firstJob](b)
		b.submit(2, 2)
		b.restart(2, &faultyQueue{twice: 3})
		b.serves(2, 2)
		b.disks[2].FailWrite("RESULTS.new")
		b.submit(1, 3)
		require.True(t, b.diverges(2).Quarantined)
	})
}

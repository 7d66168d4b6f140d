package eventual_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// A write is on its way, and has reached one of three owners. With R = W = 2, a
// read that returns it is never followed by one that does not.
func TestScenarioK01_TheNewValueIsNotFollowedByTheOld(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{})
	c.put("k", "old", 1, 2, 3)
	write := c.ask(1, eventual.Write{Key: "k", Value: "new", Context: c.disks[1].Get("k").Seen})
	c.deliver(1)
	require.NotContains(t, c.answers, write)
	require.Equal(t, []string{"old"}, c.read("k", 3, 2))
	require.Equal(t, []string{"new"}, c.read("k", 2, 1))
	require.Equal(t, []string{"new"}, c.read("k", 3, 2))
}

// R + W > N alone does not promise that.
func TestScenarioK01_ReadQuorumsThatDoNotMeetGoBack(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{ReadQuorum: 1, WriteQuorum: 3})
	c.put("k", "old", 1, 2, 3)
	c.ask(1, eventual.Write{Key: "k", Value: "new", Context: c.disks[1].Get("k").Seen})
	c.deliver(1)
	require.Equal(t, []string{"new"}, c.read("k", 1))
	require.Equal(t, []string{"old"}, c.read("k", 2))
}

// Nor is it promised of a deletion that is on its way, since a node that has never
// had the value agrees with one that has deleted it.
func TestScenarioK01_ADeletionOnItsWayMayBeSeenAndThenNot(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{})
	c.put("k", "old", 1, 2)
	c.ask(1, eventual.Write{Key: "k", Delete: true, Context: c.disks[1].Get("k").Seen})
	c.deliver(1)
	require.Empty(t, c.read("k", 3, 1))
	require.Equal(t, []string{"old"}, c.read("k", 3, 2))
}

func TestScenarioK02_AReadWaitsForItsRepair(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{})
	c.ask(1, eventual.Write{Key: "k", Value: "new"})
	c.deliver(1)
	read := c.ask(1, eventual.Read{Key: "k"})
	c.next(1, 2) // the question
	c.next(1, 2) // the answer
	c.deliver(1) // the repair is lost
	require.NotContains(t, c.answers, read)
	c.step(1, machine.Fire{Timer: eventual.ResendTimer{}})
	c.deliver(1, 3)
	require.Equal(t, []string{"new"}, values(c.answers[read].Entry))
	require.Equal(t, []string{"new"}, c.has(3, "k"))
}

func TestScenarioK03_ADeletedKeyDoesNotComeBack(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{})
	c.put("k", "deleted", 1, 2, 3)
	c.remove("k", 2, 1) // node 3 is away
	require.Equal(t, 1, c.stored(2), "a tombstone")
	c.heal(1, 2)
	require.Zero(t, c.stored(1)+c.stored(2), "tombstones do not wait for node 3")
	c.restart(1)
	c.restart(2)
	c.arrive(c.sent[0]) // the value, once more
	require.Empty(t, c.has(2, "k"))
	c.compare(3, 1)
	require.Empty(t, c.read("k", 1, 2))
	require.Empty(t, c.read("k", 2, 3))
	c.heal(1, 2, 3)
	require.Zero(t, c.stored(1)+c.stored(2)+c.stored(3))
}

func TestScenarioK03_ANodeThatWasAwayLearnsOfDeletionsWithoutTombstones(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{})
	c.put("k", "deleted", 1, 2, 3)
	c.remove("k", 1, 2)
	require.Zero(t, c.stored(1))
	c.compare(1, 3)
	require.Zero(t, c.stored(3))
}

func TestScenarioK03_AKeyThatIsWrittenAgainIsNotLost(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{})
	c.put("k", "deleted", 1, 2, 3)
	c.remove("k", 1, 2, 3)
	require.Equal(t, []int{0, 1, 1}, []int{c.stored(1), c.stored(2), c.stored(3)})
	c.restart(1)
	c.put("k", "again", 1, 2)
	c.replay(2)
	c.heal(3, 2, 1)
	for id := range c.nodes {
		require.Equal(t, []string{"again"}, c.has(id, "k"))
	}
}

func TestScenarioK04_ClocksLoseNoWrite(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{})
	fast, slow := clock.Timestamp{Wall: 1_000_000}, clock.Timestamp{Wall: 1}
	c.do(eventual.Write{Key: "k", Value: "first", Time: fast}, 1, 2, 3)
	c.do(eventual.Write{Key: "k", Value: "second", Time: slow, Context: c.disks[2].Get("k").Seen}, 2, 1, 3)
	require.Equal(t, []string{"second"}, c.read("k", 1, 3), "a write replaces what it has seen, whatever the clocks say")

	seen := c.disks[1].Get("k").Seen
	c.do(eventual.Write{Key: "k", Value: "by the fast clock", Time: fast, Context: seen}, 1, 2)
	c.do(eventual.Write{Key: "k", Value: "by the slow clock", Time: slow, Context: seen}, 3, 2)
	c.heal(1, 2, 3)
	for id := range c.nodes {
		require.Equal(t, []string{"by the slow clock", "by the fast clock"}, c.has(id, "k"))
	}
}

// Two clients take turns at one node, each with the context of its last read.
func TestScenarioK05_SiblingsDoNotMultiply(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{})
	var contexts [2]eventual.Dots
	for i := range 100 {
		c.do(eventual.Write{Key: "k", Value: fmt.Sprint(i), Context: contexts[i%2]}, 1, 2, 3)
		contexts[i%2] = c.do(eventual.Read{Key: "k"}, 2, 3).Seen
	}
	require.Equal(t, []string{"98", "99"}, c.read("k", 3, 1))
	require.Equal(t, "{1:1-100}", contexts[1].String())
}

// Nodes 4 and 5 replace 1 and 2, which do not hear of it.
func TestScenarioK07_TwoRingsDoNotBothHaveAQuorum(t *testing.T) {
	c := newCluster(t, 5, eventual.Config{Nodes: members(1, 2, 3)})
	c.do(eventual.Change{Nodes: members(3, 4, 5)}, 3, 4, 5)
	c.heal(3, 4, 5)
	c.put("k", "in the old ring", 1, 2)
	for _, op := range []machine.Op{eventual.Read{Key: "k"}, eventual.Write{Key: "other"}} {
		for _, at := range (ids{3, 4}) {
			id := c.ask(at, op)
			c.deliver(3, 4, 5)
			require.NotContains(t, c.answers, id, "the new ring has no quorum while the old one has")
		}
	}
	c.heal(2, 3, 4, 5)
	require.Equal(t, []string{"in the old ring"}, c.read("k", 4, 5))
	late := c.ask(1, eventual.Write{Key: "k", Value: "late"})
	c.deliver(1, 2, 3)
	require.True(t, c.answers[late].Failed, "the old ring has no quorum any more")
	c.heal(1, 2, 3, 4, 5)
	require.Zero(t, c.stored(1)+c.stored(2))
	require.Equal(t, []string{"in the old ring", "late"}, c.read("k", 4, 5), "a write of unknown outcome may count")
}

// Node 2 has never had the partition when it loses it to node 3.
func TestScenarioK07_ANodeThatWaitsIsNoSource(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{Nodes: members(1), Replicas: 1})
	c.put("k", "value", 1)
	c.do(eventual.Change{Nodes: members(2)}, 2)
	c.do(eventual.Change{Nodes: members(3)}, 2, 3)
	c.restart(2)
	c.restart(3)
	c.heal(2, 3)
	require.True(t, c.nodes[3].Joins(0))
}

// Only node 2 has the later ring, and no other node has a timer for it.
func TestScenarioK07_ARingSpreadsFromANodeThatNoOtherKnows(t *testing.T) {
	c := newCluster(t, 2, eventual.Config{Nodes: members(1), Replicas: 1})
	c.put("k", "value", 1)
	c.do(eventual.Change{Nodes: members(2)}, 2)
	c.compare(2, 1)
	c.compare(2, 1)
	require.Equal(t, []string{"value"}, c.read("k", 2))
}

// While node 4 takes the partition from node 2, that removes the tombstone of a
// key which the sweep has yet to reach.
func TestScenarioK07_ANewOwnerLearnsOfDeletionsWhoseTombstonesGoMeanwhile(t *testing.T) {
	c := newCluster(t, 4, eventual.Config{Nodes: members(1, 2, 3), PageKeys: 1})
	c.put(keyIn(0), "value", 2, 1)
	c.put(keyIn(1), "value", 2, 1)
	c.put(keyIn(9), "deleted", 1, 2)
	deleted := c.disks[1].Get(keyIn(9))
	c.remove(keyIn(9), 2, 1)
	c.do(eventual.Change{Nodes: members(2, 1, 4)}, 4, 1, 2)
	c.step(2, machine.Receive{From: 4, Message: eventual.Packet{Epoch: c.disks[4].Epoch(), Messages: []eventual.Message{
		eventual.Pull{Sweep: eventual.Sweep{Purpose: eventual.Join}},
	}}})
	c.next(2, 4)
	c.next(2, 4)
	sweep := c.flying
	c.flying = nil
	c.compare(1, 2)
	require.Equal(t, 2, c.stored(2))
	c.flying = sweep
	c.deliver(2, 4)
	require.Equal(t, ids{2}, c.nodes[4].Move(0).Sources)
	require.Empty(t, c.disks[4].Get(keyIn(9)).Merge(deleted).Siblings)
}

func TestScenarioK11_ALateHintBringsNothingBack(t *testing.T) {
	c := newCluster(t, 4, eventual.Config{})
	c.do(eventual.Write{Key: "k", Value: "deleted", Suspects: ids{3}}, 1, 2, 4)
	require.Equal(t, []string{"deleted"}, c.has(4, "k"), "a hint")
	c.remove("k", 1, 2, 3)
	c.heal(1, 2, 3)
	require.Zero(t, c.stored(1)+c.stored(2)+c.stored(3))
	c.heal(4, 3, 2, 1)
	require.Zero(t, c.stored(1)+c.stored(2)+c.stored(3)+c.stored(4))
}

// A stand-in has the only tombstone of a value, which another one hands over
// later. Other keys make the sweep compare sums.
func TestScenarioK11_AHintedDeletionIsHandedOver(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{Replicas: 1, Sloppy: true, PageKeys: 1})
	c.do(eventual.Write{Key: keyIn(0), Value: "deleted", Suspects: ids{1}}, 2)
	c.do(eventual.Write{Key: keyIn(0), Delete: true, Context: c.disks[2].Get(keyIn(0)).Seen, Suspects: ids{1}}, 3)
	c.do(eventual.Write{Key: keyIn(1), Value: "kept", Suspects: ids{1}}, 3)
	c.compare(3, 1)
	require.Zero(t, c.stored(3))
	c.compare(2, 1)
	require.Empty(t, c.has(1, keyIn(0)))
	require.Equal(t, 1, c.stored(1))
}

func TestScenarioK12_APartOfASweepIsNotTheWhole(t *testing.T) {
	for delivered, whole := 0, false; !whole; delivered++ {
		c := newCluster(t, 2, eventual.Config{ReadQuorum: 1, WriteQuorum: 1, PageKeys: 2})
		for i := range 8 {
			c.put(key(i), "value", 1)
		}
		c.fire(1, 2)
		for range delivered {
			c.next(1, 2)
		}
		whole, c.flying = len(c.flying) == 0, nil
		require.Equal(t, whole, !c.disks[2].Covered(0).Empty(), "after %d packets", delivered)
		c.restart(2)
		c.heal(2, 1) // what node 2 covers and does not have would be deleted at node 1
		require.Equal(t, []int{8, 8}, []int{c.stored(1), c.stored(2)})
	}
}

// A write comes to a range that the sweep has left behind.
func TestScenarioK12_ASweepPromisesOnlyWhatWasThereAtItsBeginning(t *testing.T) {
	c := newCluster(t, 2, eventual.Config{ReadQuorum: 1, WriteQuorum: 1, PageKeys: 1})
	c.put(keyIn(5), "value", 1)
	c.put(keyIn(9), "value", 1)
	c.fire(1, 2)
	for c.stored(2) == 0 {
		require.True(t, c.next(1, 2))
	}
	sweep := c.flying
	c.flying = nil
	c.put(keyIn(0), "value", 1)
	c.flying = sweep
	c.deliver(1, 2)
	c.heal(2, 1)
	require.Equal(t, []int{3, 3}, []int{c.stored(1), c.stored(2)})
}

func TestScenarioK12_AHandoffEndsOnlyForWhatItHasBrought(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{Replicas: 2, ReadQuorum: 1, WriteQuorum: 1, Sloppy: true})
	c.put("first", "value", 3)
	c.compare(3, 1)
	require.Equal(t, 1, c.stored(3), "node 2 does not have it")
	c.put("second", "value", 3)
	c.compare(3, 2)
	c.replay(3)
	require.Equal(t, 2, c.stored(3), "node 1 has only the first")
	c.compare(3, 1)
	require.Equal(t, []int{2, 2, 0}, []int{c.stored(1), c.stored(2), c.stored(3)})
}

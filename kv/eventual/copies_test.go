package eventual_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// resize has a node begin a ring whose N follows its size.
func (c *cluster) resize(at machine.NodeID, to ...machine.NodeID) {
	c.ask(at, eventual.Change{Nodes: members(to...), Replicas: c.protocol.ReplicasFor(len(to))})
}

func TestAGrownStoreSurvivesALostNode(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{Nodes: members(1)})
	c.put("k", "v", 1)
	c.resize(1, 1, 2, 3)
	c.heal(1, 2, 3)
	require.Equal(t, eventual.Quorums{Replicas: 3, Read: 2, Write: 2, Sources: 2}, c.disks[2].Quorums())
	require.Equal(t, []string{"v"}, c.read("k", 2, 3))
}

func TestTheOwnerThatStaysCopiesWhatItHasMissed(t *testing.T) {
	c := newCluster(t, 3, eventual.Config{Nodes: members(1)})
	c.resize(1, 1, 2, 3)
	c.heal(1, 2, 3)
	c.put("k", "v", 2, 3)

	c.resize(1, 1)
	c.restart(1)
	alone := c.ask(1, eventual.Read{Key: "k"})
	require.NotContains(t, c.answers, alone, "node 1 lacks the write")
	c.heal(1, 2) // its own data is the other source
	require.Equal(t, []string{"v"}, c.read("k", 1))
}

// A change does not wait for the one before, so a partition may get stuck. No read may be wrong.
func TestReadsSeeWritesWhileNChanges(t *testing.T) {
	all := ids{1, 2, 3, 4}
	reads := 0
	rapid.Check(t, func(r *rapid.T) {
		c := newCluster(t, len(all), eventual.Config{Nodes: members(1)})
		some := func(label string, least int) ids {
			return rapid.Permutation(all).Draw(r, label)[:rapid.IntRange(least, len(all)).Draw(r, "how many")]
		}
		// try returns the answer to a request at the first of some nodes, which reach only each other.
		try := func(op machine.Op, among ids) (eventual.Answer, bool) {
			id := c.ask(among[0], op)
			c.deliver(among...)
			answer, isAnswered := c.answers[id]
			return answer, isAnswered && !answer.Failed
		}
		newest := machine.NodeID(1) // only it begins rings, so no two have one version
		var acknowledged []string
		for round := range 8 {
			c.resize(newest, some("ring", 1)...)
			c.deliver(append(some("told", 0), newest)...)
			c.restart(rapid.SampledFrom(all).Draw(r, "restarted"))
			// The first reads come before any repair, the later ones after the copying.
			for _, healed := range []ids{nil, some("healed", 2), some("healed again", 3)} {
				c.heal(healed...)
				readers := some("readers", 1)
				for _, key := range slices.Backward(acknowledged) {
					if answer, ok := try(eventual.Read{Key: key}, readers); ok {
						reads++
						require.Len(r, answer.Entry.Siblings, 1, key)
					}
				}
			}
			for step := range 4 {
				key := fmt.Sprint(round, "/", step)
				if _, ok := try(eventual.Write{Key: key, Value: "v"}, some("writers", 1)); ok {
					acknowledged = append(acknowledged, key)
				}
			}
		}
	})
	require.Greater(t, reads, 1000)
}

package eventual_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual"
)

func TestAnActiveTransferIsStartedAgainOnlyAfterAPause(t *testing.T) {
	for name, test := range map[string]struct {
		active, started eventual.Purpose
		ignored         int
	}{
		"a join":                  {eventual.Join, eventual.Join, 8},
		"a join during a rejoin":  {eventual.Rejoin, eventual.Join, 8},
		"a handoff":               {eventual.Handoff, eventual.Handoff, 8},
		"a join during a handoff": {eventual.Handoff, eventual.Join, 0},
		"a rejoin":                {eventual.JoinBehind, eventual.Rejoin, 0},
		"a repair":                {eventual.Repair, eventual.Repair, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2, eventual.Config{})
			c.put(keyIn(0), strings.Repeat("v", 8<<10), 1, 2)
			serves := func(purpose eventual.Purpose, r eventual.Range) bool {
				pull := eventual.Pull{Sweep: eventual.Sweep{Purpose: purpose}, Range: r}
				packet := eventual.Packet{Epoch: c.disks[1].Epoch(), Messages: []eventual.Message{pull}}
				return len(c.traffic(func() { c.arrive(letter{2, 1, packet}) })) > 0
			}
			var whole eventual.Range
			require.True(t, serves(test.active, whole.Child(0)))

			for range test.ignored {
				require.False(t, serves(test.started, whole))
			}
			require.True(t, serves(test.started, whole))
			require.True(t, serves(test.started, whole), "a single page does not make a transfer active")
		})
	}
}

func TestARepairOfOneKeyLeavesOutLargeNeighbors(t *testing.T) {
	const neighborBytes = 8 << 10
	c := newCluster(t, 2, eventual.Config{WriteQuorum: 1})
	for child := range 6 {
		c.put(keyIn(child), strings.Repeat("v", neighborBytes), 1, 2)
	}
	c.put(keyIn(9), "new", 1)

	sizes := c.traffic(func() { c.compare(1, 2) })
	require.Equal(t, []string{"new"}, c.has(2, keyIn(9)))
	require.Less(t, slices.Max(sizes), neighborBytes)
}

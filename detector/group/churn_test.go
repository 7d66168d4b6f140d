//go:build extended

package group_test

import (
	"context"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// churn lets new members join and leave, one at a time.
func (c *cluster) churn(members machine.NodeID) {
	for id := machine.NodeID(100); id < 100+members; id++ {
		require.NoError(c.t, c.rejoin(id))
		time.Sleep(3 * time.Second) // virtual, as all times here
		c.leave(id)
	}
}

// seenAs returns the members that have a status in the view of one member.
func (c *cluster) seenAs(at machine.NodeID, status detector.Status) (ids []machine.NodeID) {
	members, err := c.members[at].Members(c.t.Context())
	require.NoError(c.t, err)
	for _, m := range members {
		if m.Status == status {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

func TestDepartedMembersLeaveNoGoroutines(t *testing.T) {
	const departed = 60
	synctest.Test(t, func(t *testing.T) {
		c := startSeeded(t, detector.Config{}, 3)
		before := runtime.NumGoroutine()
		c.churn(departed)
		time.Sleep(10 * time.Minute)
		require.Less(t, runtime.NumGoroutine()-before, departed)
	})
}

// Departed members must not crowd out the running ones, as relays or as targets of gossip.
func TestACutLinkIsBypassedAfterManyMembersHaveLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSeeded(t, detector.Config{}, 3)
		c.churn(150)
		time.Sleep(time.Minute)
		require.Empty(t, c.seenAs(1, detector.Dead), "they have left gracefully")

		accusationsWithin := func(d time.Duration) (accusations int) {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			defer cancel()
			for change := range c.members[2].Changes(ctx) {
				if c.members[change.ID] != nil && change.Status != detector.Alive {
					accusations++
				}
			}
			return accusations
		}
		accusationsWithin(time.Second) // it drops the earlier changes
		c.network.Cut("node2", "node3")
		c.network.Cut("node3", "node2")
		require.LessOrEqual(t, accusationsWithin(3*time.Minute), 2)
	})
}

// The new machine has the seed's address, and a new node ID.
func TestMembersFindTheReplacementOfTheirSeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSeeded(t, detector.Config{}, 3)
		require.NoError(t, c.members[1].Close())
		delete(c.members, 1)
		time.Sleep(time.Minute)

		require.NoError(t, c.seeded(9, "node1", "node1:1"))
		time.Sleep(2 * time.Minute)
		for id := range c.members {
			require.Equal(t, []machine.NodeID{2, 3, 9}, c.seenAs(id, detector.Alive), "at member %d", id)
		}
	})
}

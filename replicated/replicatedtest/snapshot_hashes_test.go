//go:build extended

package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestAWrongResultIsFoundAfterRestartsFromSnapshots(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		countTo(t, c.Node(1), 1)
		c.Crash(2) // so no majority contradicts node 3 yet
		require.NoError(t, c.Node(3).Read(soon(t), func() { c.App(3).(*counter).value += 100 }))
		_, err := c.Node(1).Do(soon(t), "1")
		require.NoError(t, err)
		time.Sleep(3 * time.Second) // virtual
		for _, id := range []machine.NodeID{1, 3} {
			require.NoError(t, c.Node(id).Compact())
			c.Crash(id)
		}
		for id := range machine.NodeID(3) {
			c.Start(id + 1)
		}
		time.Sleep(20 * time.Second)
		require.ErrorIs(t, c.Node(3).Err(), replicated.ErrDiverged)
		c.Crash(3)
	})
}

func TestCorruptHashesOfASnapshotStopNoNode(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		c.Crash(2) // so it confirms no result
		for i := range 3 {
			countTo(t, c.Node(1), i+1)
		}
		time.Sleep(time.Second) // virtual
		require.NoError(t, c.Node(1).Compact())
		c.Crash(1)
		harms["corrupt"](t, c, 1, ".note")
		c.Start(1)
		c.Start(2)
		time.Sleep(10 * time.Second)
		countTo(t, c.Node(1), 4)

		time.Sleep(5 * time.Second)
		require.NoError(t, c.Node(1).Compact())
		time.Sleep(5 * time.Second)
		_, note := blobFile(t, c, 1, ".note")
		require.Empty(t, note, "the old one is removed, and confirmed results need none")
	})
}

//go:build extended

package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestReplacementWaitsForTheOperatorsChange(t *testing.T) {
	withSpare(t, func(t *testing.T, c *replicatedtest.Cluster) {
		late := c.Join()
		c.Isolate(late.ID)
		require.ErrorIs(t, c.Node(1).Add(limited(t, 3*time.Second), late), replicated.ErrUnknown)
		c.Stop(3)
		expectAfter(t, c, 2*deadAfter, "1 2 3 learner-4 learner-5")
		c.Rejoin(late.ID)
		expectAfter(t, c, 3*deadAfter, "1 2 learner-3 4 5")
	})
}

func TestVoterWhoseDiskHangsIsReplaced(t *testing.T) {
	withSpare(t, func(t *testing.T, c *replicatedtest.Cluster) {
		expectAfter(t, c, 2*deadAfter, "1 2 3 learner-4") // an idle voter is not stalled
		c.Disk(3).Stall("*")
		countTo(t, c.Node(1), 1)
		time.Sleep(deadAfter - time.Second) // virtual
		require.Equal(t, replicated.Voter, c.Node(1).Members()[2].Kind)
		time.Sleep(deadAfter)
		c.Disk(3).Resume()
		expectAfter(t, c, time.Second, "1 2 learner-3 4")
	})
}

func TestNewLeaderWaitsAgainBeforeItReplaces(t *testing.T) {
	withSpare(t, func(t *testing.T, c *replicatedtest.Cluster) {
		c.Stop(3)
		time.Sleep(deadAfter * 8 / 10) // virtual
		require.NoError(t, c.Node(1).Transfer(soon(t), 2))
		expectAfter(t, c, deadAfter*7/10, "1 2 3 learner-4")
		expectAfter(t, c, deadAfter, "1 2 learner-3 4")
	})
}

func TestLearnerThatLagsIsNoSpare(t *testing.T) {
	withSpare(t, func(t *testing.T, c *replicatedtest.Cluster) {
		c.Disk(4).Stall("log/*")
		countTo(t, c.Node(1), 1)
		c.Stop(3)
		time.Sleep(2 * deadAfter) // virtual
		s, err := c.Node(1).Status()
		require.NoError(t, err)
		require.False(t, s.Changing)
		c.Disk(4).Resume()
		expectAfter(t, c, deadAfter, "1 2 learner-3 4")
	})
}

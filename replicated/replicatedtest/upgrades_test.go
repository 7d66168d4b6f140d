//go:build extended

package replicatedtest_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func TestCommandWaitsForTheVersionOfAllMembers(t *testing.T) {
	onEachFleet(t, func(t *testing.T, c *fleet) {
		client, learner := c.Dial(), c.Join()
		learner.Kind = replicated.Learner
		require.NoError(t, client.Add(soon(t), learner))
		refused := func(why string) {
			_, local := c.Node(1).DoVersion(soon(t), 2, "double")
			_, remote := client.DoVersion(soon(t), 2, "double")
			for _, err := range []error{local, remote} {
				require.ErrorIs(t, err, replicated.ErrVersion)
				require.ErrorIs(t, err, replicated.ErrNotApplied)
				require.ErrorContains(t, err, why)
			}
		}
		refused("node 3 runs version 1")
		c.Stop(4)
		for id := range machine.NodeID(3) {
			c.restart(id+1, 2, 0)
		}
		refused("but node 4 has announced no version")
		c.next.version = 1
		c.Start(4)
		c.settled(t, 1) // the others may take longer to reconnect than DoVersion waits
		refused("but node 4 runs version 1")
		c.restart(4, 2, 0)
		c.settled(t, 1)
		c.Stop(3) // its last announcement counts
		result, err := client.DoVersion(soon(t), 2, "double")
		require.NoError(t, err)
		require.Equal(t, "10", result)
		s, _ := c.settled(t, 4)
		require.Equal(t, []uint64{2, 2, 2}, []uint64{s.Version, s.RequiredVersion, s.Replicas[0].Version})

		c.next.version = 1
		c.Start(3)
		require.ErrorIs(t, c.Node(3).Wait(soon(t)), rsm.ErrOutdated)
		require.Equal(t, 5, c.App(3).(*release).value)
	})
}

func TestCommandFollowsTheLastRestartAtOnce(t *testing.T) {
	onEachFleet(t, func(t *testing.T, c *fleet) {
		c.restart(1, 2, 0)
		c.restart(2, 2, 0)
		require.NoError(t, c.Node(1).Transfer(soon(t), 1))
		c.settled(t, 1)
		c.Stop(3)
		c.settled(t, 1)
		c.Start(3)
		result, err := c.Node(1).DoVersion(soon(t), 2, "double")
		require.NoError(t, err)
		require.Equal(t, "10", result)
	})
}

func TestNodeThatAppliesTheLogTwiceStopsUntilItIsRepaired(t *testing.T) {
	onEachFleet(t, func(t *testing.T, c *fleet) {
		s, problems := c.settled(t, 1)
		require.Empty(t, problems)
		require.Equal(t, s.Applied, s.Compared)
		c.restart(2, 1, 5)
		e := c.diverged(t, 2)
		require.Equal(t, &replicated.DivergedError{Node: 2, Group: 1, Index: s.Applied - 4, Peers: []machine.NodeID{1, 3}}, e)
		require.ErrorContains(t, e, "database on this node if it has one")
		_, problems = c.settled(t, 1)
		require.Contains(t, problems, "node 2 has diverged")

		// The node cannot know of the application's own storage, so it starts, and stops again.
		c.next.value = 10
		c.Start(2)
		c.next.value = 0
		require.Error(t, c.Node(2).Read(soon(t), t.Fail))
		again := c.diverged(t, 2)
		require.Equal(t, e.Index, again.Index)
		require.ErrorContains(t, again, "tenet node repair")

		require.NoError(t, replicated.Repair(c.ConfigOf(2)))
		c.Start(2)
		countTo(t, c.Node(2), 6)
		_, problems = c.settled(t, 1)
		require.Empty(t, problems)
	})
}

func TestOldVersionStopsOnlyOnceAMajorityContradictsIt(t *testing.T) {
	onEachFleet(t, func(t *testing.T, c *fleet) {
		c.restart(1, 2, 0)
		c.Stop(2)
		_, err := c.Node(1).Do(soon(t), "double")
		require.NoError(t, err)
		_, problems := c.settled(t, 1)
		require.Contains(t, problems, "the result of node 3 at log index")
		s, problems := c.settled(t, 3)
		require.Contains(t, problems, "the result of node 1 at log index")
		c.Start(2)
		require.Equal(t, s.Applied, c.diverged(t, 3).Index)
	})
}

func TestToleratedDivergenceIsReported(t *testing.T) {
	onEachFleet(t, func(t *testing.T, c *fleet) {
		c.change = func(c *replicated.Config) { c.TolerateDivergence = true }
		c.restart(2, 1, 5)
		_, problems := c.settled(t, 2)
		require.Contains(t, problems, "the node has diverged")
	})
}

func TestVerifyDuringAnUpgradeStopsNoNode(t *testing.T) {
	onEachFleet(t, func(t *testing.T, c *fleet) {
		c.restart(3, 2, 0)
		c.settled(t, 3)
		_, err := c.Node(3).Verify(soon(t))
		require.NoError(t, err, "equal digests count across versions")
		c.restart(3, 3, 0)
		c.settled(t, 3)
		for _, id := range []machine.NodeID{1, 3} {
			_, err = c.Node(id).Verify(soon(t))
			require.ErrorContains(t, err, "whose digest may differ")
			require.NotErrorIs(t, err, replicated.ErrDiverged)
			_, problems := c.settled(t, id)
			require.Empty(t, problems)
		}
	})
}

func TestVerifyComparesStates(t *testing.T) {
	onEachFleet(t, func(t *testing.T, c *fleet) {
		client := c.Dial()
		v, err := client.Verify(soon(t))
		require.NoError(t, err)
		require.Len(t, v.Members, 3)
		require.Equal(t, "ef2d127de37b942baad06145e54b0c619a1f22327b2ebbcfbec78f5564afe39d", v.Members[2].Digest, "the SHA-256 hash of 5")

		c.Stop(3)
		v, err = c.Node(1).Verify(soon(t))
		require.ErrorContains(t, err, "node 3: no response")
		require.NotErrorIs(t, err, replicated.ErrDiverged)
		require.NotEmpty(t, v.Members[1].Digest)
		c.Start(3)
		c.settled(t, 3)
		require.EqualValues(t, 5, c.next.digests.Load(), "replayed entries start no work")

		bad := c.Leader() // which the client is connected to
		require.NoError(t, c.Node(bad).Read(soon(t), func() { c.App(bad).(*release).value++ }))
		v, err = client.Verify(soon(t))
		require.ErrorIs(t, err, replicated.ErrDiverged)
		for _, m := range v.Members {
			require.Equal(t, m.ID == bad, m.Diverged)
		}
		require.True(t, c.diverged(t, bad).State)
	})
	run(t, func(*replicated.Config) {}, func(t *testing.T, c *replicatedtest.Cluster) {
		_, err := c.Dial().Verify(soon(t))
		require.ErrorContains(t, err, "does not implement rsm.Digester")
	})
}

func TestNodeThatCannotBeRepairedNamesAnotherRemedy(t *testing.T) {
	for remedy, change := range map[string]func(*replicated.Config){
		"tenet node repair":    func(*replicated.Config) {},
		"replace the machine":  func(c *replicated.Config) { c.NoRepair = "replace the machine" },
		"create a new cluster": func(c *replicated.Config) { c.Log = recovery.PrimaryBackup.Log(nil) },
	} {
		var config replicated.Config
		change(&config)
		runFleet(t, config.Log, func(t *testing.T, c *fleet) {
			c.change = change
			c.settled(t, 1)
			c.restart(2, 1, 5)
			message := c.diverged(t, 2).Error()
			require.Contains(t, message, remedy)

			c.config.Folder = c.Disk(2).Folder()
			err := replicated.Repair(c.config)
			if strings.Contains(message, "tenet node repair") {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, remedy)
			}
		})
	}
}

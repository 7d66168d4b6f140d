package replicated_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// versionTeller returns the active version as the result of each command.
type versionTeller struct {
	rsm.LogView
	version uint64
}

func (a *versionTeller) Apply(index uint64, _ string) string {
	return fmt.Sprint(a.ActiveVersion(index))
}
func (a *versionTeller) ApplicationVersion() uint64 { return a.version }
func (*versionTeller) Snapshot() io.WriterTo        { return strings.NewReader("") }
func (*versionTeller) Restore(io.Reader) error      { return nil }

// versionedCluster runs the versions of versionTeller that builds has by node ID.
type versionedCluster struct {
	*replicatedtest.Cluster
	t      *testing.T
	builds map[machine.NodeID]uint64
}

func runVersions(t *testing.T, builds map[machine.NodeID]uint64, change func(*replicated.Config), f func(versionedCluster)) {
	config := replicatedtest.Config{
		AppOf:  func(id machine.NodeID) rsm.StateMachine { return &versionTeller{version: builds[id]} },
		Change: change,
	}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) { f(versionedCluster{c, t, builds}) })
}

func (c versionedCluster) soon() context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), 20*time.Second)
	c.t.Cleanup(cancel)
	return ctx
}

func (c versionedCluster) deploy(version uint64, ids ...machine.NodeID) {
	for _, id := range ids {
		c.Stop(id)
		c.builds[id] = version
		c.Start(id)
		c.Leader()
	}
}

func (c versionedCluster) requireActive(want string) {
	c.t.Helper()
	got, err := c.Node(1).Do(c.soon(), "")
	require.NoError(c.t, err)
	require.Equal(c.t, want, got)
}

func allRun(version uint64) map[machine.NodeID]uint64 {
	return map[machine.NodeID]uint64{1: version, 2: version, 3: version}
}

func TestANewClusterBeginsWithItsVersion(t *testing.T) {
	t.Run("all founders run it", func(t *testing.T) {
		runVersions(t, allRun(3), nil, func(c versionedCluster) { c.requireActive("3") })
	})
	t.Run("a client comes first", func(t *testing.T) {
		runVersions(t, allRun(3), nil, func(c versionedCluster) {
			got, err := c.Dial().Do(c.soon(), "")
			require.NoError(t, err)
			require.Equal(t, "3", got)
		})
	})
	t.Run("a founder is late", func(t *testing.T) {
		runVersions(t, allRun(3), nil, func(c versionedCluster) {
			c.Isolate(3)
			c.requireActive("3")
			c.Rejoin(3)
		})
	})
	t.Run("a founder runs an earlier one", func(t *testing.T) {
		runVersions(t, map[machine.NodeID]uint64{1: 3, 2: 3, 3: 0}, nil, func(c versionedCluster) {
			c.requireActive("0")
			time.Sleep(time.Minute)
			require.NoError(t, c.Node(3).Ready(c.soon()))
		})
	})
}

func TestOnlyActivateChangesTheVersion(t *testing.T) {
	runVersions(t, allRun(1), nil, func(c versionedCluster) {
		c.requireActive("1")
		c.deploy(2, 1, 2)
		client := c.Dial()
		for _, activate := range []func(context.Context, uint64) error{c.Node(1).Activate, client.Activate} {
			err := activate(c.soon(), 2)
			require.ErrorIs(t, err, replicated.ErrVersion)
			require.ErrorContains(t, err, "node 3 runs version 1")
		}

		// After a restart of all nodes, each finds its log unused until it has applied it.
		c.deploy(2, 3)
		for id := range c.builds {
			c.Crash(id)
		}
		for id := range c.builds {
			c.Start(id)
		}
		time.Sleep(time.Minute)
		c.requireActive("1")

		require.ErrorIs(t, client.Activate(c.soon(), 3), replicated.ErrVersion, "a typing mistake")
		require.NoError(t, client.Activate(c.soon(), 2))
		c.requireActive("2")
		require.NoError(t, c.Node(2).Activate(c.soon(), 1), "it is never lowered")
		c.requireActive("2")

		c.deploy(1, 3)
		<-c.Node(3).Done()
		require.ErrorIs(t, c.Node(3).Err(), rsm.ErrOutdated)
		c.Crash(3)
		c.builds[3] = 2
		c.Start(3)
		c.Leader()
		require.NoError(t, c.Node(3).Read(c.soon(), func() {}))
	})
}

func TestTheFirstDoVersionActivates(t *testing.T) {
	runVersions(t, allRun(1), nil, func(c versionedCluster) {
		c.requireActive("1")
		c.deploy(2, 1, 2, 3)
		got, err := c.Node(2).DoVersion(c.soon(), 2, "")
		require.NoError(t, err)
		require.Equal(t, "2", got)
	})
}

func TestAutoActivate(t *testing.T) {
	for _, quiet := range []bool{false, true} {
		change := func(c *replicated.Config) {
			c.AutoActivate = true
			c.Quiet = quiet
		}
		runVersions(t, allRun(1), change, func(c versionedCluster) {
			c.requireActive("1")
			c.deploy(2, 1, 2)
			time.Sleep(time.Minute)
			c.requireActive("1")

			c.deploy(1, 2) // a rollback still works
			require.NoError(t, c.Node(2).Read(c.soon(), func() {}))

			c.deploy(2, 2, 3)
			time.Sleep(5 * time.Second)
			c.requireActive("2")
		})
	}
}

func TestActivateWithoutAQuorumClaimsNothing(t *testing.T) {
	runVersions(t, allRun(1), nil, func(c versionedCluster) {
		c.requireActive("1")
		c.deploy(2, 1, 2, 3)
		c.Isolate(1)
		err := c.Node(1).Activate(c.soon(), 2)
		require.ErrorContains(t, err, "activate it again")
		require.NotErrorIs(t, err, replicated.ErrNotApplied)

		c.Rejoin(1)
		require.NoError(t, c.Node(1).Activate(c.soon(), 2))
		c.requireActive("2")
	})
}

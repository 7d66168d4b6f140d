//go:build extended

package released

// These tests open what a node has stored about other clusters and about copies,
// and what a coordinator has stored about its branches.

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

// Node 2 has given way to another cluster, whose node is down.
func TestStoppedRivalStaysStopped(t *testing.T) {
	forEachDirectory(t, "rivals", func(e *env) {
		_, err := e.openHost(2, peers)
		require.ErrorIs(e, err, host.ErrTwoClusters)

		require.NoError(e, os.RemoveAll(filepath.Join(e.config(2).Dir, "NODE-RIVALS")))
		h, err := e.openHost(2, peers)
		require.NoError(e, err)
		require.NoError(e, h.Close())
	})
}

// The empty node has met a cluster, whose node is down.
func TestNamedNodeFoundsNoSecondCluster(t *testing.T) {
	forEachDirectory(t, "named-waiting", func(e *env) {
		_, err := e.startLoneFounder(2)
		require.ErrorIs(e, err, context.DeadlineExceeded)

		require.NoError(e, os.RemoveAll(e.config(2).Dir))
		n, err := e.startLoneFounder(2)
		require.NoError(e, err)
		require.NoError(e, n.Close(e.ctx()))
	})
}

// The copy has seen its original run. All nodes of that cluster are down now.
func TestCloneStaysRefused(t *testing.T) {
	forEachDirectory(t, "clone", func(e *env) {
		_, err := e.openClone()
		require.ErrorContains(e, err, "is a clone")

		original, err := e.openHost(1, peers)
		require.NoError(e, err)
		require.NoError(e, original.Close())
	})
}

// The copy serves without the two other nodes of its original.
func TestDetachedCopyServesAlone(t *testing.T) {
	forEachDirectory(t, "detached", func(e *env) {
		require.NoError(e, replicated.Detach(e.stagingConfig(), originalCluster), "a repeated call does nothing")
		n := must(replicated.Start(e.ctx(), &journal{}, e.stagingConfig()))
		defer func() { require.NoError(e, n.Close(e.ctx())) }()
		require.Equal(e, "original;staging;", must(n.Do(e.ctx(), "staging")))
		require.Len(e, n.Members(), 1)
	})
}

// Recovery hands each resource the receipt that the release has logged.
func TestCoordinatorReceipts(t *testing.T) {
	forEachDirectory(t, "coordinator-receipts", func(e *env) {
		all := loadBranches(e)
		require.Equal(e, e.read(e.name+".txt"), all.describe())
		c := must(coordinator.Open(e.ctx(), e.receiptsConfig(all)))
		defer func() { require.NoError(e, c.Close()) }()
		settle()

		require.Contains(e, all.describe(), "the first branch is committed with the first receipt")
		require.Contains(e, all.describe(), "the second branch is committed with the second receipt")
		require.Empty(e, must(c.InDoubt(e.ctx())))
	})
}

// Without its note, each of the undecided transactions would be left to an
// operator, and the lost branch would not be reported.
func TestCoordinatorNotes(t *testing.T) {
	forEachDirectory(t, "coordinator-notes", func(e *env) {
		all := loadBranches(e)
		require.Equal(e, e.read(e.name+".txt"), all.describe())
		config := e.localCoordinatorConfig(resource{all, false}, resource{all, true})
		c := must(coordinator.Open(e.ctx(), config))
		defer func() { require.NoError(e, c.Close()) }()
		settle()

		for _, name := range []string{firstUnchanged, allUnchanged} {
			require.Contains(e, all.describe(), name+", undecided: the second branch is aborted")
		}
		require.Contains(e, all.describe(), secondLost+", finished: the first branch is committed")
		inDoubt := must(c.InDoubt(e.ctx()))
		require.Len(e, inDoubt, 1)
		require.Equal(e, coordinator.Damaged, inDoubt[0].State)
		require.Contains(e, inDoubt[0].Reason, secondResource)

		require.NoError(e, c.Resolve(e.ctx(), inDoubt[0].ID, true))
		require.Empty(e, must(c.InDoubt(e.ctx())))
	})
}

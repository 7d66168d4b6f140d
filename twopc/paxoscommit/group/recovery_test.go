package group_test

import (
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// database is a diary whose locks outlive the node.
type database struct{ *diary }

func (d database) Branches() ([]twopc.Txn, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.broken {
		return nil, errors.New("the disk is broken")
	}
	return slices.Collect(maps.Keys(d.locks)), nil
}

func (d *diary) setBroken(broken bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.broken = broken
}

// restartWith crashes a node, and starts it with a manager.
func (c *cluster) restartWith(id machine.NodeID, m group.Manager) {
	c.crash(id)
	c.at[id].Close()
	var err error
	c.at[id].Node, err = group.Start(c.open(id), group.Config{ID: 7, Manager: m})
	require.NoError(c, err)
	time.Sleep(15 * time.Second) // until they are connected
}

func TestEachBranchOfADatabaseEndsAfterACrash(t *testing.T) {
	run(t, false, func(c *cluster) {
		unvoted := c.begin(2)
		c.doubt()
		time.Sleep(hop) // the votes arrive
		c.restartWith(2, database{c.at[2].diary})
		require.ErrorIs(c, unvoted.Commit(c.Context()), twopc.ErrAborted)
		c.requireIdle(time.Minute)
		calls, _ := c.at[2].read()
		require.ElementsMatch(c, []string{"enlist a", "enlist a", "restore a", "commit a", "forget", "abort", "forget"}, calls)
	})
}

func TestABranchThatTheLogCannotExplainIsReported(t *testing.T) {
	run(t, false, func(c *cluster) {
		committed := c.doubt()
		time.Sleep(hop)
		c.crash(2) // so the commit is not forgotten
		require.NoError(c, committed.Commit(c.Context()))
		for _, txn := range []twopc.Txn{committed.ID(), {Coordinator: 1, Epoch: 9, Number: 1}} {
			require.NoError(c, c.at[1].note(txn, true, "stray"))
		}
		c.restartWith(1, database{c.at[1].diary})
		time.Sleep(time.Minute)
		c.requireCalls(1, "stray", "stray")
		problems := c.at[1].Health(c.Context()).Problems
		require.Regexp(c, "stays open: the transaction is committed", problems)
		require.Regexp(c, "1/9.1 is not in the log, and stays open", problems)
	})
}

func TestErrorsOfADatabaseAreRetried(t *testing.T) {
	run(t, false, func(c *cluster) {
		db := database{c.at[2].diary}
		c.restartWith(2, db)
		db.setBroken(true)
		_, err := group.Start(c.at[2].host, group.Config{ID: 8, Manager: db})
		require.ErrorContains(c, err, "cannot list its branches: the disk is broken")

		require.NoError(c, c.begin(2).Commit(c.Context()))
		time.Sleep(time.Minute)
		health := c.at[2].Health(c.Context())
		require.False(c, health.Ready)
		require.Contains(c, health.Problems[0], "the disk is broken")

		_, err = c.begin().Enlist(c.Context(), 2, "no") // other calls go on
		requireKind(c, err, twopc.ErrNotApplied, "the manager says no")
		db.setBroken(false)
		c.requireIdle(3 * time.Second)
		c.requireCalls(2, "enlist a", "abort", "forget", "commit a", "forget")
		require.True(c, c.at[2].Health(c.Context()).Ready)
	})
}

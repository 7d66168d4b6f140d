package group_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// Node 3 takes itself for the only acceptor, so it can choose no by itself.
func TestANodeWithOtherAcceptorsIsNotHeard(t *testing.T) {
	run(t, false, func(c *cluster) {
		c.crash(3)
		var err error
		c.at[3].Node, err = group.Start(c.open(3), group.Config{ID: 7, Manager: c.at[3].diary, Acceptors: []machine.NodeID{3}})
		require.NoError(c, err)
		time.Sleep(5 * time.Second) // until it is connected

		txn := c.begin(1, 2)
		ctx, cancel := context.WithTimeout(c.Context(), hop/2)
		defer cancel()
		require.ErrorIs(c, txn.Commit(ctx), twopc.ErrUnknown)
		_ = c.at[3].Resolve(c.Context(), txn.ID()) // its own answer is worthless
		require.NoError(c, txn.Commit(c.Context()))

		_, err = c.begin().Enlist(c.Context(), 3, "a")
		requireKind(c, err, twopc.ErrNotApplied, "node 1 has the acceptors [1 2 3], but node 3 has [3]")
		time.Sleep(time.Second)
		c.requireCalls(1, "enlist a", "commit a", "forget")
		c.requireCalls(2, "enlist a", "commit a", "forget")
		c.requireCalls(3)
	})
}

func TestTheAcceptorsCannotChange(t *testing.T) {
	run(t, false, func(c *cluster) {
		for range 8 { // so that the log is summarized
			txn := c.begin()
			_, err := txn.Enlist(c.Context(), 2, strings.Repeat("x", 64<<10))
			require.NoError(c, err)
			require.NoError(c, txn.Commit(c.Context()))
			c.requireIdle(3 * time.Second)
		}
		c.crash(2)
		_, err := group.Start(c.open(2), group.Config{ID: 7, Manager: c.at[2].diary, Acceptors: []machine.NodeID{2}})
		require.ErrorContains(c, err, "written with the acceptors [1 2 3], but this node has [2]")
		require.NoError(c, c.at[2].host.Close())
		c.start(2)
		time.Sleep(5 * time.Second) // until it is connected
		require.NoError(c, c.begin(2).Commit(c.Context()))
	})
}

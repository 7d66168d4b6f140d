package group_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// Node 3 takes itself for the only acceptor, so it can choose no by itself.
func TestANodeWithOtherAcceptorsIsNotHeard(t *testing.T) {
	run(t, false, func(c *cluster) {
		c.startAll(8, nil, nil, []machine.NodeID{3})

		txn := c.begin(1, 2)
		ctx, cancel := context.WithTimeout(c.Context(), hop/2)
		defer cancel()
		require.ErrorIs(c, txn.Commit(ctx), twopc.ErrUnknown)
		const differ = "Acceptors is [3] at node 3, but [1 2 3] at node 1"
		requireKind(c, c.at[3].Resolve(c.Context(), txn.ID()), twopc.ErrUnknown, differ)
		require.NoError(c, txn.Commit(c.Context()))
		_, err := c.at[3].Begin(c.Context())
		requireKind(c, err, twopc.ErrNotApplied, differ)
		require.Equal(c, []string{"group 8: settings differ: Acceptors is [1 2 3] at node 1, but [3] at node 3"}, c.at[1].host.Problems())

		_, err = c.begin().Enlist(c.Context(), 3, "a")
		requireKind(c, err, twopc.ErrNotApplied, "node 1 has the acceptors [1 2 3], but node 3 has [3]")
		time.Sleep(time.Second)
		c.requireCalls(1, "enlist a", "commit a", "forget")
		c.requireCalls(2, "enlist a", "commit a", "forget")
		c.requireCalls(3)
	})
}

// startAll starts another group, with the given acceptors at nodes 1, 2 and 3.
func (c *cluster) startAll(id uint64, acceptors ...[]machine.NodeID) {
	for i, list := range acceptors {
		m := c.at[machine.NodeID(i+1)]
		var err error
		m.Node, err = group.Start(m.host, group.Config{ID: id, Manager: m.diary, Acceptors: list})
		require.NoError(c, err)
	}
	time.Sleep(time.Second) // until they have compared the lists
}

func TestFewAcceptorsAreConfirmedOnce(t *testing.T) {
	run(t, false, func(c *cluster) {
		one := []machine.NodeID{1}
		c.startAll(8, one)
		ctx, cancel := context.WithTimeout(c.Context(), time.Minute)
		defer cancel()
		_, err := c.at[1].Begin(ctx)
		requireKind(c, err, twopc.ErrNotApplied, "no majority of the nodes has confirmed")

		c.startAll(9, one, one, []machine.NodeID{3})
		restart := func(id machine.NodeID, acceptors []machine.NodeID) (err error) {
			c.crash(id)
			c.at[id].Node, err = group.Start(c.open(id), group.Config{ID: 9, Manager: c.at[id].diary, Acceptors: acceptors})
			return err
		}
		require.NoError(c, restart(3, one), "a list that was never confirmed can be corrected")
		require.ErrorIs(c, restart(2, nil), host.ErrSettings, "although its log is empty")
		c.crash(2)
		c.crash(3)
		require.NoError(c, restart(1, one))
		require.NoError(c, c.begin(1).Commit(c.Context()), "the confirmation is stored")
	})
}

// A record would have the wrong list as its stamp, and keep the right one out.
func TestAWrongListCanBeCorrectedAfterARequest(t *testing.T) {
	for _, wrong := range [][]machine.NodeID{{3}, {2, 3}} {
		run(t, false, func(c *cluster) {
			c.startAll(8, nil, nil, wrong)
			ctx, cancel := context.WithTimeout(c.Context(), time.Minute)
			defer cancel()
			requireKind(c, c.at[3].Resolve(ctx, c.begin(2).ID()), twopc.ErrUnknown, "settings differ")
			_, err := c.at[3].Begin(ctx)
			requireKind(c, err, twopc.ErrNotApplied, "settings differ")

			c.crash(3)
			c.at[3].Node, err = group.Start(c.open(3), group.Config{ID: 8, Manager: c.at[3].diary})
			require.NoError(c, err)
			_, err = c.at[3].Begin(ctx)
			require.NoError(c, err)
		})
	}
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

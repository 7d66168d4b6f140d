//go:build extended

package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

func TestARemovedNodeRefuses(t *testing.T) {
	simulate(t, 1, nil, func(t *testing.T, w *world) {
		w.start(4)
		require.NoError(t, w.at(1).Change(within(t, time.Minute), members(1, 2, 4)...))
		select {
		case <-w.at(3).Done():
		case <-time.After(time.Minute):
		}
		require.ErrorIs(t, w.at(3).Err(), replicated.ErrRemoved)
		for _, c := range consistencies {
			_, err := w.set(3, c).Put(within(t, time.Minute), "a", nil)
			require.ErrorIs(t, err, replicated.ErrNotApplied, c)
		}
	})
}

func TestAChangeSaysWhetherAPartIsDone(t *testing.T) {
	simulate(t, 1, func(c *Config) { c.Splits, c.Eventual.Partitions = nil, 1 }, func(t *testing.T, w *world) {
		w.start(4)
		for says, wrong := range map[string][]Member{
			"at least 3":         members(1, 4),
			"4 more than once":   members(1, 2, 4, 4),
			"expected host:port": append(members(1, 4), Member{ID: 2, Address: "node2"}),
		} {
			err := w.at(1).Change(within(t, time.Minute), wrong...)
			require.ErrorIs(t, err, replicated.ErrMembers)
			require.ErrorContains(t, err, says)
			require.Len(t, w.at(1).Shards().Nodes()[0].Members(), firstNodes, "nothing is done")
		}

		err := w.at(1).Change(within(t, 5*time.Second), members(1, 2, 5)...)
		require.ErrorContains(t, err, "node 5 is unreachable")
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, err, replicated.ErrUnknown, "node 5 is a learner")
		require.NotErrorIs(t, err, replicated.ErrNotApplied)
		require.NoError(t, w.at(1).Change(within(t, time.Minute), members(1, 2, 3)...))
		require.Len(t, w.at(1).Shards().Nodes()[0].Members(), firstNodes)
	})
}

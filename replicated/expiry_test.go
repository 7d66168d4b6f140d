package replicated_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// slowSum takes a second to return a large result for the command "slow".
type slowSum struct{ sum }

func (s *slowSum) Apply(index uint64, command string) string {
	if command != "slow" {
		return s.sum.Apply(index, command)
	}
	time.Sleep(time.Second) // virtual
	return strings.Repeat("r", 1000)
}

func TestALateResultForAFollowerIsDropped(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		var nodes []*replicated.Node
		for id := machine.NodeID(1); id <= 2; id++ {
			n, err := replicated.Start(t.Context(), &slowSum{}, s.config(id, 1, 2))
			require.NoError(t, err)
			nodes = append(nodes, n)
		}
		defer s.close(nodes...)
		leader, follower := nodes[0], nodes[1]
		s.add(leader, "1", "1")
		// The follower opens its session first, so that the late result is that of its
		// first command for this leader.
		require.NoError(t, leader.Transfer(t.Context(), 2))
		s.add(follower, "1", "2")
		require.NoError(t, leader.Transfer(t.Context(), 1))
		dropped := func() uint64 {
			status, err := leader.Status()
			require.NoError(t, err)
			return status.Peers[0].Dropped
		}
		before := dropped()

		hasty, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		_, err := follower.Do(hasty, "slow")
		require.ErrorIs(t, err, replicated.ErrUnknown)
		s.add(follower, "1", "3") // its result follows the late one
		require.Equal(t, before+1, dropped())
	})
}

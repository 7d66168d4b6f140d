package group_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
)

func TestKeysWaitsOnlyForTheSlowNodesThatItNeeds(t *testing.T) {
	const deadline = 1500 * time.Millisecond // before a page times out
	for name, test := range map[string]struct {
		config group.Config
		slow   []machine.NodeID
		delay  time.Duration
	}{
		"a majority is fast":    {group.Config{}, []machine.NodeID{3}, time.Minute},
		"sloppy quorums":        {group.Config{Sloppy: true}, []machine.NodeID{3}, time.Minute},
		"one node is a quorum":  {group.Config{ReadQuorum: 1}, []machine.NodeID{2, 3}, time.Minute},
		"a slow node is needed": {group.Config{}, []machine.NodeID{2, 3}, 1200 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newCluster(t, 3, test.config)
				s.put(1, "k", "value")
				time.Sleep(healing)
				s.delayTo(1, test.slow, test.delay)

				ctx, cancel := context.WithTimeout(t.Context(), deadline)
				defer cancel()
				keys, err := s.nodes[1].Keys(ctx, "")
				require.NoError(t, err)
				require.Equal(t, []string{"k"}, keys)
			})
		})
	}
}

// delayTo delays all that the senders send to a node.
func (s *cluster) delayTo(to machine.NodeID, senders []machine.NodeID, delay time.Duration) {
	for _, from := range senders {
		s.network.Delay(name(from), name(to), delay, delay)
	}
}

package group_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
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
		"one node is a quorum":  {group.Config{ReadQuorum: 1, WriteQuorum: 3}, []machine.NodeID{2, 3}, time.Minute},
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

func TestKeysWaitsForASlowNodeUnlessQuorumsOverlap(t *testing.T) {
	for name, config := range map[string]group.Config{
		"small quorums":  {ReadQuorum: 1, WriteQuorum: 1},
		"sloppy quorums": {ReadQuorum: 1, WriteQuorum: 2, Sloppy: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newCluster(t, 2, config)
				time.Sleep(healing)
				s.delayTo(1, []machine.NodeID{2}, 1200*time.Millisecond)
				go func() { _ = s.nodes[2].Write(t.Context(), kv.Write{Key: "k", Value: "value"}) }()
				synctest.Wait() // until node 2 has the key

				keys, err := s.nodes[1].Keys(t.Context(), "")
				require.NoError(t, err)
				require.Equal(t, []string{"k"}, keys)
			})
		})
	}
}

func TestKeysLeavesOutADeletedKeyThatAHintStillHas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count = 30 // so that nodes 1 and 3 own some, and node 2 gets their hints
		s := newCluster(t, 3, group.Config{Replicas: 2, ReadQuorum: 1, WriteQuorum: 1, Sloppy: true})
		s.crash(3)
		time.Sleep(healing)
		for i := range count {
			s.put(1, key(i), "value")
		}
		time.Sleep(healing)
		s.crash(2)
		time.Sleep(healing)
		for i := range count {
			require.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: key(i), Delete: true, Blind: true}))
		}
		s.start(2)
		time.Sleep(healing)

		keys, err := s.nodes[1].Keys(t.Context(), "")
		require.NoError(t, err)
		require.Empty(t, keys)
	})
}

// delayTo delays all that the senders send to a node.
func (s *cluster) delayTo(to machine.NodeID, senders []machine.NodeID, delay time.Duration) {
	for _, from := range senders {
		s.network.Delay(name(from), name(to), delay, delay)
	}
}

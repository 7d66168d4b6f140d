package group_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/group"
)

// These tests follow the manual's advice for ErrUnknown. A call needs only the
// node's own disk, so it is in doubt while that is slow. It then takes effect if
// the disk recovers, and may not if the node loses power.

var bounded = group.Config{Bounded: true}

// afterDoubt runs a test for both ends of a stall. Node 1 has the rights to a
// stock of 10, and call has failed there with ErrUnknown.
func afterDoubt(t *testing.T, call func(context.Context, *group.Counter) error, test func(t *testing.T, s *cluster, applied bool)) {
	for name, recovers := range map[string]bool{"slow disk": true, "power loss": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newCluster(t, bounded)
				time.Sleep(5 * time.Second) // virtual: peers are connected
				require.NoError(t, s.nodes[1].Add(t.Context(), 9))

				// The call waits behind this update, so a power loss cannot keep its record.
				stalled := s.disks[1].Stall("log/*")
				go func() { _ = s.nodes[1].Add(t.Context(), 1) }()
				<-stalled
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				require.ErrorIs(t, call(ctx, s.nodes[1]), group.ErrUnknown)
				s.requireValues(t, 9, 9, 9)

				if recovers {
					s.disks[1].Resume()
				} else {
					s.losePower(t)
				}
				time.Sleep(time.Minute)
				test(t, s, recovers)
			})
		})
	}
}

// losePower restarts node 1, and makes up for the update of 1 if that is lost.
func (s *cluster) losePower(t *testing.T) {
	s.network.Crash(name(1))
	s.disks[1].Crash()
	_ = s.hosts[1].Close() // its disk is gone
	s.start(t, 1, bounded)
	value, err := s.nodes[1].Value(t.Context())
	require.NoError(t, err)
	if value == 9 {
		require.NoError(t, s.nodes[1].Add(t.Context(), 1))
	}
}

func TestARetriedDecrementOversellsNothing(t *testing.T) {
	sell := func(ctx context.Context, n *group.Counter) error { return n.Add(ctx, -3) }
	afterDoubt(t, sell, func(t *testing.T, s *cluster, applied bool) {
		require.NoError(t, sell(t.Context(), s.nodes[1]))
		time.Sleep(time.Minute)
		want := int64(10 - 3)
		if applied {
			want -= 3 // which stay unsold
		}
		s.requireValues(t, want, want, want)
	})
}

func TestARepeatedGiveKeepsTheValue(t *testing.T) {
	give := func(ctx context.Context, n *group.Counter) error { return n.Give(ctx, 2, 3) }
	afterDoubt(t, give, func(t *testing.T, s *cluster, applied bool) {
		require.NoError(t, give(t.Context(), s.nodes[1]))
		time.Sleep(time.Minute)
		s.requireValues(t, 10, 10, 10)
		rights, err := s.nodes[2].Rights(t.Context())
		require.NoError(t, err)
		require.Equal(t, applied, rights == 6, "node 2 has %d rights", rights)
	})
}

func TestAnUnknownRetireCanBeRepeated(t *testing.T) {
	retire := func(ctx context.Context, n *group.Counter) error { return n.Retire(ctx, 2) }
	afterDoubt(t, retire, func(t *testing.T, s *cluster, applied bool) {
		err := retire(t.Context(), s.nodes[1])
		if applied {
			require.ErrorIs(t, err, counter.ErrRetired)
		} else {
			require.NoError(t, err)
		}
		time.Sleep(time.Minute)
		handed, err := s.nodes[1].Retired(t.Context())
		require.NoError(t, err)
		require.True(t, handed)
		require.NoError(t, s.nodes[2].Add(t.Context(), -10))
	})
}

package group_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
)

func TestAValueMayTakeLongerToSendThanTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, value := newCluster(t, 2, group.Config{}), strings.Repeat("v", 400_000)
		time.Sleep(time.Second)
		s.network.Slow(name(1), name(2), 100_000)
		s.network.Slow(name(2), name(1), 100_000)
		s.put(1, "k", value)
		require.Len(t, s.read(1, "k").Values, 1)
	})
}

func TestSmallCallsOvertakeALargeValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{})
		time.Sleep(time.Second)
		s.network.Slow(name(1), name(2), slowLink)
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() {
			assert.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: "large", Value: strings.Repeat("v", largeBytes)}))
		})
		time.Sleep(time.Second)

		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		for _, node := range s.nodes {
			require.NoError(t, node.Write(ctx, kv.Write{Key: "small", Value: "value", Blind: true}))
			keys, err := node.Keys(ctx, "small")
			require.NoError(t, err)
			require.Equal(t, []string{"small"}, keys)
		}
	})
}

func TestSmallCallsDoNotStarveALargeValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{})
		time.Sleep(time.Second)
		s.network.Slow(name(1), name(2), slowLink)
		var wg sync.WaitGroup
		defer wg.Wait()
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		for writer := range 16 {
			wg.Go(func() {
				pause := time.Duration(50+writer) * time.Millisecond // so that their packets are separate
				for i := 0; ctx.Err() == nil; i++ {
					time.Sleep(pause)
					_ = s.nodes[1].Write(ctx, kv.Write{Key: key(16*i + writer), Value: strings.Repeat("v", 4<<10)})
				}
			})
		}
		require.NoError(t, s.nodes[1].Write(ctx, kv.Write{Key: "large", Value: strings.Repeat("v", largeBytes)}))
	})
}

func TestKeysDoesNotFetchALargeValueThatIsOnItsWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{})
		time.Sleep(time.Second)
		s.network.Slow(name(1), name(2), slowLink)
		s.network.Slow(name(1), name(3), slowLink)
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() {
			assert.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: "large", Value: strings.Repeat("v", largeBytes)}))
		})
		time.Sleep(time.Second)

		keys, err := s.nodes[2].Keys(t.Context(), "")
		require.NoError(t, err)
		require.Empty(t, keys, "the write is not acknowledged yet")
		time.Sleep(time.Second)
		require.Less(t, s.hosts[1].Peers()[2].Queued, largeBytes)
	})
}

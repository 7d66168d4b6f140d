package client

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

func TestAQueryWaitsOnlyForTheFirstBlockingTransaction(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		r := c.stores[1].replicaOf(0)
		ids := []shard.ID{{Time: 1}, {Time: 2}, {Time: 3}}
		for _, id := range ids {
			_, err := r.do(ctx, shard.Claim{ID: id, Footprint: shard.Footprint{Writes: shard.SpansOf(kv.Span{Key: "a"})}})
			require.NoError(t, err)
		}
		require.NoError(t, r.catchUp(ctx))
		outcome := make(chan shard.Outcome, 1)
		go func() {
			a, err := r.ask(ctx, shard.Wait{ID: ids[2]})
			assert.NoError(t, err)
			outcome <- a.Outcome
		}()
		synctest.Wait()
		require.Empty(t, outcome)
		_, err := r.do(ctx, shard.Release{ID: ids[1]})
		require.NoError(t, err)
		require.Equal(t, shard.Blocked, <-outcome, "the oldest claim remains")
	})
}

func TestAdvanceToAnEarlierEraReturnsTheCurrentOne(t *testing.T) {
	r := newReplica()
	r.era.Store(5)
	a, err := (&route{store: &Store{}, replica: r, progress: r.progress}).advance(t.Context(), shard.Advance{Era: 3})
	require.NoError(t, err)
	require.Equal(t, shard.Answer{Outcome: shard.Done, Era: 5}, a)
}

// The placer aborts a handoff whose source reports no leader.
func TestALeaderThatIsElectedDuringAHandoffReportsItself(t *testing.T) {
	r := newReplica()
	r.Apply(1, encode(shard.Open{}))
	r.Apply(2, encode(shard.Freeze{Handoff: shard.MaxShards}))
	phase, _ := r.state.Phase()
	require.Equal(t, shard.Frozen, phase)
	require.True(t, r.usage(0, true, time.Second).leads)
}

func TestATargetReportsNoSizeBeforeItServes(t *testing.T) {
	r := newReplica()
	for i, c := range []shard.Command{shard.Create{Shard: shard.MaxShards, Span: kv.Prefix("")}, shard.Thaw{}} {
		require.False(t, r.usage(shard.MaxShards, true, time.Second).leads, "before %T", c)
		r.Apply(uint64(i+1), encode(c))
	}
	require.True(t, r.usage(shard.MaxShards, true, time.Second).leads)
}

package group

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
)

func callsUntil(deadline time.Time, n int) (calls []*call) {
	for range n {
		calls = append(calls, &call{deadline: deadline})
	}
	return calls
}

func TestABatchFitsItsDeadlines(t *testing.T) {
	now, b := time.Unix(1, 0), batcher{}
	fresh, stale := callsUntil(now.Add(2020*time.Millisecond), 500), callsUntil(now.Add(time.Millisecond), 500)
	require.Len(t, b.choose(now, fresh), 500, "nothing is known against a burst")
	b.measure(1, 20*time.Millisecond)
	b.measure(10, 200*time.Millisecond)
	require.Len(t, b.choose(now, fresh[:100]), 100, "a burst that just fits")
	require.Equal(t, fresh[:51], b.choose(now, append(stale, fresh...)))
	require.Len(t, b.choose(now, callsUntil(time.Time{}, 2000)), format.MaxOps)

	b.measure(2, time.Minute) // an outage
	b.measure(len(b.choose(now, fresh)), 20*time.Millisecond)
	require.Len(t, b.choose(now, fresh), 51)
}

func TestALargeBlockIsNotRepeatedWhileItIsInTransit(t *testing.T) {
	var o outbound
	proposal := func(fill string) bft.Proposal {
		return bft.Proposal{Block: bft.Block{Commands: []string{strings.Repeat(fill, largeBlock)}}}
	}
	require.True(t, o.admits(proposal("a")))
	require.False(t, o.admits(proposal("a")))
	require.True(t, o.admits(proposal("b")))
	o.acknowledge(1)
	require.False(t, o.admits(proposal("b").Block))
	o.tick()
	o.tick()
	o.probeDue = false
	require.False(t, o.admits(bft.Status{}))
	require.True(t, o.probeDue, "a lost probe must not block the link for good")
	require.True(t, o.admits(bft.Vote{}))
	o.acknowledge(2)
	require.True(t, o.admits(bft.Status{}))
	require.True(t, o.admits(proposal("b")))
}

func TestALargeBatchIsForwardedAfterItsTransferTime(t *testing.T) {
	p := pool{entries: map[format.Signed]*pooled{}, used: make([]int, 1)}
	p.add(&format.Batch{Signed: format.Signed(strings.Repeat("x", 4*slowRate))})
	for range 5 {
		require.Empty(t, p.tick(time.Second))
	}
	require.Len(t, p.tick(time.Second), 1)
}

func TestAResponseToAProbeFromBeforeARestartIsIgnored(t *testing.T) {
	var o outbound
	require.True(t, o.send([]string{strings.Repeat("a", largeBlock)}))
	o.acknowledge(7)
	o.tick()
	o.tick()
	o.acknowledge(1)
	require.False(t, o.congested())
}

func TestTheRequiredRateOfASnapshotFollowsTheMeasuredOne(t *testing.T) {
	p := pace{timeout: 320 * time.Millisecond, sources: 2}
	after := func(took time.Duration, chunks int) []time.Duration {
		p.tooSlow(took, chunks)
		mean, most := p.limits(chunkBytes)
		return []time.Duration{mean, most - chunkTicks*p.timeout}
	}
	require.Equal(t, []time.Duration{10 * time.Millisecond, 0}, after(3*time.Second, 0), "one source may be faulty")
	require.Equal(t, []time.Duration{2 * time.Second, 16 * time.Second}, after(3*time.Second, 6))
	p.slow = 1000
	mean, most := p.limits(chunkBytes)
	require.Equal(t, most, mean)
}

func TestAPeerDelaysTruncationWithinLimits(t *testing.T) {
	r := retention{patience: 1, peers: make([]straggler, 4)}
	r.reported(2, 1)
	require.True(t, r.tick(10), "it fetches no snapshot")
	r.keepFor(2)
	require.False(t, r.tick(10))
	require.True(t, r.tick(10), "it makes no progress")

	r.patience = 2
	r.keepFor(2)
	for final := uint64(2); final <= 10; final++ {
		r.reported(2, final)
		require.Equal(t, final == 10, r.tick(10))
	}
	r.keepFor(2)
	r.bytes = maxRetained + 1
	require.True(t, r.tick(20))
}

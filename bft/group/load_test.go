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

package proposal_test

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

var applied = rsm.Outcome{Kind: rsm.Applied}

// recorded returns a batch, and all outcomes that each of its entries gets.
func recorded(entries int) (*proposal.Batch, [][]rsm.Kind) {
	got := make([][]rsm.Kind, entries)
	return &proposal.Batch{Entries: make([]string, entries), Receive: func(first int, outcomes []rsm.Outcome) {
		for i, o := range outcomes {
			got[first+i] = append(got[first+i], o.Kind)
		}
	}}, got
}

func TestEachEntryGetsOneOutcome(t *testing.T) {
	b, got := recorded(3)
	b.Settle(1, rsm.Outcome{Kind: rsm.Expired})
	b.Settle(7, applied)
	b.Settle(0, applied, applied, rsm.Outcome{Kind: rsm.Crowded}, applied)
	b.Abandon()
	require.Equal(t, [][]rsm.Kind{{rsm.Applied}, {rsm.Expired}, {rsm.Crowded}}, got)
}

func TestOnlyAnEntryThatStillWaitsIsWithdrawn(t *testing.T) {
	b, got := recorded(3)
	b.Queued(1, func() bool { return false })
	b.Queued(2, func() bool { return true })
	b.Abandon()
	require.Equal(t, [][]rsm.Kind{{rsm.Unknown}, {rsm.Unknown}, {rsm.NotApplied}}, got)
}

func TestTableKeepsABatchUntilItsLastOutcome(t *testing.T) {
	var table proposal.Table
	id := proposal.NewIDs(math.MaxUint64).Next()
	b, got := recorded(proposal.MaxEntries)
	table.Add(id, b)
	require.True(t, table.Settle(id+1, slices.Repeat([]rsm.Outcome{applied}, proposal.MaxEntries-1)...))
	require.Empty(t, got[0])
	require.False(t, table.Settle(id+proposal.IDStride, applied))
	require.True(t, table.Settle(id, applied))
	require.Zero(t, table.Len())
}

func TestSingleReportsAnAttemptInFlight(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	s := proposal.NewSingle("entry", time.Time{}, proposal.Options{})
	o, err := s.Wait(ctx, nil)
	require.Equal(t, rsm.Unknown, o.Kind)
	require.ErrorIs(t, err, context.Canceled)
	var attempt proposal.InFlightError
	require.ErrorAs(t, err, &attempt)
	s.Settle(0, applied)
	<-attempt.Ended
}

func TestEncodeIsCanonical(t *testing.T) {
	for _, size := range []int{0, 127, 128, proposal.Large} {
		c := rsm.Command{Session: math.MaxUint64, Seq: math.MaxUint64, Acknowledged: 1 << 63, Now: 1 << 63, Data: strings.Repeat("x", size)}
		require.Equal(t, string(c.AppendTo(nil)), proposal.Encode(c))
	}
}

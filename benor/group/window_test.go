package group

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyAMissedDeadlineLimitsProposals(t *testing.T) {
	var w window
	var burst []*ticket
	for range 100 {
		burst = append(burst, w.enter())
		w.measure(burst[0], 1900*time.Millisecond, 2*time.Second)
	}
	require.Equal(t, 100, w.running)

	w.measure(burst[0], 2*time.Second, 2*time.Second)
	older, newer := w.enter(), w.enter()
	for _, ticket := range burst[restartLimit-1:] {
		w.leave(ticket)
	}
	require.Zero(t, older.load)
	require.Equal(t, restartLimit, newer.load)

	for _, ticket := range append(burst[:restartLimit-1], older, newer) {
		w.leave(ticket)
	}
	require.Zero(t, w.limit, "the load has ended")
}

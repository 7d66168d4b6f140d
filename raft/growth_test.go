package raft

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAGrowingLogCopiesEachEntryAtMostTwiceOnAverage(t *testing.T) {
	const entries = 50_000
	var l log
	copied := 0
	fill := func(n int) {
		for range n {
			if len(l.entries) == cap(l.entries) {
				copied += len(l.entries)
			}
			l.add(Entry{Term: 1})
		}
	}
	fill(entries)
	require.LessOrEqual(t, copied, 2*entries)

	l.compact(entries)
	copied = 0
	fill(entries + entries/10)
	require.Zero(t, copied, "the next snapshot may come a little later than the last one")
}

//go:build extended

package scc

import (
	"context"
	"math/bits"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestAllSmallGraphs compares with the transitive closure, for all graphs of
// four vertices. A row of a matrix is a bit set.
func TestAllSmallGraphs(t *testing.T) {
	const n = 4
	for matrix := range uint(1 << (n * n)) {
		row := func(v int32) uint { return matrix >> (n * v) % (1 << n) }
		var reaches [n]uint
		for v := range int32(n) {
			reaches[v] = row(v) | 1<<v
		}
		for via := range n {
			for v := range n {
				reaches[v] |= reaches[via] * (reaches[v] >> via & 1)
			}
		}
		g := Graph[int32, uint]{Len: n, Edges: row, Next: func(rest *uint) (int32, bool) {
			w := bits.TrailingZeros(*rest)
			*rest &= *rest - 1
			return int32(w), w < n
		}}
		var seen uint
		err := g.Components(t.Context(), [][]int32{nil, {3, 1, 2, 0}}[bits.OnesCount(matrix)%2], func(component []int32) {
			var set uint
			for _, v := range component {
				set |= 1 << v
			}
			for _, v := range component {
				if reaches[v]&^seen != set {
					t.Fatalf("graph %04x: component %v after the vertices %04b", matrix, component, seen)
				}
			}
			seen |= set
		})
		if err != nil || seen != 1<<n-1 {
			t.Fatalf("graph %04x: found the vertices %04b: %v", matrix, seen, err)
		}
	}
}

func TestCancel(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	chain := Graph[int32, int32]{Len: 2 * pollEvery, Edges: func(v int32) int32 { return v }, Next: func(v *int32) (int32, bool) { return *v + 1, true }}
	require.ErrorIs(t, chain.Components(ctx, nil, nil), context.Canceled)
}

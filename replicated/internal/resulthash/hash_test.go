package resulthash

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/rsm"
)

func TestHashSeparatesTheCommandFromTheResult(t *testing.T) {
	var h Hasher
	long := strings.Repeat("x", 3*len(h))
	hash := func(seq uint64, result string) uint64 {
		return h.Hash(7, rsm.Outcome{Kind: rsm.Applied, Session: 1, Seq: seq, Result: result})
	}
	require.NotEqual(t, hash(1, long+"a"), hash(1, long+"b"))
	require.False(t, CommandsDiffer(hash(1, "a"), hash(1, "b")))
	require.True(t, CommandsDiffer(hash(1, "a"), hash(2, "a")))
	require.Zero(t, h.Hash(7, rsm.Outcome{Kind: rsm.Applied, Cached: true, Result: "a"}), "a retry")
}

func TestWindowForgetsTheOldestHashes(t *testing.T) {
	w := NewWindow(4)
	for _, index := range []uint64{11, 12, 13, 16} {
		w.Add(index, index)
	}
	require.False(t, w.Has(11, 12))
	require.True(t, w.Has(12, 16))
	require.EqualValues(t, 13+16, w.Digest(12, 16))
}

func TestWindowKeepsItsHashesOverManyTurns(t *testing.T) {
	for limit := uint64(1); limit <= 9; limit++ {
		w := NewWindow(limit)
		for index := uint64(100); index < 200; index++ {
			w.Add(index, index)
			require.Equal(t, max(99, index-limit), w.Base())
			for known := w.Base() + 1; known <= index; known++ {
				require.Equal(t, known, w.Digest(known-1, known))
			}
		}
		require.EqualValues(t, limit+1, cap(w.sums))
	}
}

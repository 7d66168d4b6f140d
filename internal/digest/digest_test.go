package digest_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/digest"
)

func TestMismatchComparesWhatBothLogsHave(t *testing.T) {
	log := func(base, last, odd uint64, sum uint32) digest.Log {
		return digest.Log{Base: base, Last: last, Sum: func(i uint64) uint32 {
			require.True(t, base < i && i <= last, "index %d", i)
			if i == odd {
				return sum
			}
			return digest.Sum(i, 0, "data")
		}}
	}
	first, sums := log(0, 2000, 0, 0).Tail()
	require.Equal(t, 1024, digest.Len(sums))
	for _, odd := range []uint64{977, 1500, 2000} {
		require.Equal(t, odd, log(0, 3000, odd, 7).Mismatch(first, sums))
		require.Zero(t, log(0, 3000, odd, 0).Mismatch(first, sums), "withheld")
		require.Zero(t, log(odd, 3000, odd, 7).Mismatch(first, sums), "compacted")
		require.Zero(t, log(0, odd-1, odd, 7).Mismatch(first, sums), "not committed")
	}
	require.Zero(t, log(0, 3000, 0, 0).Mismatch(first, sums[:7]), "truncated")
	require.Zero(t, log(0, 3000, 0, 0).Mismatch(math.MaxUint64, sums))
}

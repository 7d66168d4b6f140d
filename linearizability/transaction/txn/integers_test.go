//go:build extended

package txn

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// Versions have the same numbers as with a hash table alone, whether values
// grow, are repeated for other keys, or are large or negative.
func TestIntegersAreThoseOfAMap(t *testing.T) {
	for _, most := range []int64{10, 3000, 1 << 40} {
		rng := rand.New(rand.NewPCG(1, uint64(most)))
		var n integers
		var versions []Written
		numbers := map[integer]Version{}
		for i := range int64(20_000) {
			value, k := rng.Int64N(most)-most/10, Key(rng.IntN(3))
			if rng.IntN(2) == 0 {
				value = i // added before or after the table is long enough
			}
			next := Version(len(versions))
			want, known := numbers[integer{value, k}]
			if !known {
				want, numbers[integer{value, k}] = next, next
			}
			require.Equal(t, want, n.version(value, k, next, versions))
			if !known {
				versions = append(versions, Written{Key: k})
			}
		}
	}
}

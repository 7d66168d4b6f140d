package agreetest

import (
	"math/bits"

	"pgregory.net/rapid"
)

// The functions here draw bits, because rapid's integers are biased toward small
// values, and a rare event would then not be rare.
var bit = rapid.Bool()

// Pick draws one of the values. Unlike rapid.SampledFrom, it does not prefer the
// first ones, so that a list can express weights. It shrinks toward the first.
func Pick[T any](t *rapid.T, label string, values ...T) T {
	width := bits.Len(uint(len(values) - 1))
	for {
		at := 0
		for range width {
			at *= 2
			if bit.Draw(t, label) {
				at++
			}
		}
		if at < len(values) {
			return values[at]
		}
	}
}

// OneIn draws true with the probability 1/n, for a power of two n. It rounds any
// other n down. It shrinks toward false.
func OneIn(t *rapid.T, n int, label string) bool {
	for ; n > 1; n /= 2 {
		if !bit.Draw(t, label) {
			return false
		}
	}
	return true
}

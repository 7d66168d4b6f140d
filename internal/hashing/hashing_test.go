package hashing

import (
	"hash/fnv"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// The first numbers of SplitMix64 with the seed 0, as its authors' code has them.
func TestMixIsSplitMix64(t *testing.T) {
	var state uint64
	for _, want := range []uint64{0xe220a8397b1dcdaf, 0x6e789e6aa1b965f4, 0x06c45d188009454f} {
		state += Golden
		require.Equal(t, want, Mix(state))
	}
}

func TestTextIsMixedFNV1a(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text, h := rapid.SliceOf(rapid.Byte()).Draw(t, "text"), fnv.New64a()
		h.Write(text)
		require.Equal(t, Mix(h.Sum64()), Text(string(text)))
	})
}

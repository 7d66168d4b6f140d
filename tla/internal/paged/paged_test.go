//go:build extended

package paged

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestArraysAreMaps(t *testing.T) {
	const limit = 4 << 10
	dir := t.TempDir()
	pool := NewPool(dir, limit)
	arrays := []*Array{pool.NewArray(), pool.NewArray()}
	models := []map[uint64]uint64{{}, {}}
	r := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		which, i := r.IntN(2), r.Uint64N(1000)
		switch a, n := arrays[which], r.IntN(1000); {
		case n == 0:
			a.Clear()
			clear(models[which])
		case n < 400:
			models[which][i] = r.Uint64()
			a.Set(i, models[which][i])
		case a.At(i) != models[which][i]:
			require.Failf(t, "wrong word", "at %d", i)
		}
	}
	require.Equal(t, limit>>10, len(pool.frames)-1)
	require.LessOrEqual(t, pool.slots, uint32(16), "slots are used again")
	pool.Close()
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestTextKeepsStrings(t *testing.T) {
	pool := NewPool(t.TempDir(), 1)
	defer pool.Close()
	text, sizes := pool.NewText(), []int{0, 6, 7, 8, 127, 128, 1, 20_000, 0}
	for i, size := range sizes {
		text.Append(bytes.Repeat([]byte{byte(0xf0 + i)}, size))
	}
	got, at := []byte{}, uint64(0)
	for i, size := range sizes {
		got, at = text.Read(got[:0], at)
		require.Equal(t, bytes.Repeat([]byte{byte(0xf0 + i)}, size), got)
	}
}

func TestFailureIsAnError(t *testing.T) {
	a := NewPool(filepath.Join(t.TempDir(), "none"), 1).NewArray()
	fill := func() (err error) {
		defer Catch(&err)
		for i := range uint64(1000) {
			a.Push(i)
		}
		return nil
	}
	require.ErrorIs(t, fill(), os.ErrNotExist)
}

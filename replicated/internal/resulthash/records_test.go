package resulthash

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStoredHashesEqualThoseInMemory(t *testing.T) {
	r, records := rand.New(rand.NewPCG(1, 2)), map[uint32]string{}
	load := func(applied uint64) Window {
		h := NewWindow(300)
		require.NoError(t, h.Load(func(key uint32) (string, error) { return records[key], nil }, applied))
		return h
	}
	h, index, saved := NewWindow(300), uint64(WindowSize-1000), uint64(0)
	for range 500 {
		if r.IntN(20) == 0 { // a Restore, possibly to an earlier index
			h.Clear()
			index, saved = index-r.Uint64N(100), 0
		}
		for range 1 + r.IntN(1<<r.IntN(9)) {
			index += 1 + r.Uint64N(2)
			pair := Pair{Exact: r.Uint64()}
			pair.Loose = pair.Exact
			if r.IntN(50) == 0 {
				pair.Loose = r.Uint64()
			}
			h.AddPair(index, pair)
			require.Equal(t, pair, h.Pair(index-1, index))
		}
		for _, record := range h.AppendRecords(nil, saved, index) {
			records[record.Key] = record.Value
		}
		saved = index
		loaded := load(index)
		require.Equal(t, h.Page(0, index, 0), loaded.Page(0, loaded.last, 0))
	}
	require.Zero(t, load(index+1).last, "a later transaction has stored no hashes")
	records[tailKey] += "."
	require.Zero(t, load(index).last, "the tail is corrupt")
}

// Earlier releases accept only a page that begins with Format.
func TestOnlyAPageWithLooseHashesHasAnotherFormat(t *testing.T) {
	w := NewWindow(10)
	w.Add(1, 10)
	w.AddPair(2, Pair{Exact: 20, Loose: 21})
	w.Add(3, 30)
	require.EqualValues(t, Format, w.Page(0, 1, 3).Encode()[0])
	require.EqualValues(t, Format, w.Page(2, 3, 3).Encode()[0])
	require.EqualValues(t, looseFormat, w.Page(0, 3, 3).Encode()[0])
}

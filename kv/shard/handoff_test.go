package shard

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// A source has several Loads without leases in flight, and may repeat them.
func TestLoadsWithoutLeasesCommute(t *testing.T) {
	w := newWorld(t)
	w.leased(1, "z")
	w.leased(2, "q")
	for i := range 12 { // the revisions are not in the order of the keys
		require.Equal(t, Ended, w.put(fmt.Sprint(i), fmt.Sprint("r", i*5%8)))
	}
	w.leased(3, "x")
	require.Equal(t, Done, w.do(2, Freeze{MaxShards}).Outcome)
	all := kv.Get(kv.Prefix(""))
	fill := func(commands []Command) []byte {
		target := &world{T: t, states: []*State{NewState()}}
		for _, c := range slices.Concat(commands, []Command{Thaw{}}) {
			require.Equal(t, Done, target.do(0, c).Outcome)
		}
		require.Equal(t, w.states[2].Keys().Get(all).Results, target.states[0].Keys().Get(all).Results)
		return image(t, target.states[0])
	}
	for _, size := range []uint64{1, 300} {
		commands := slices.Collect(w.states[2].Copy(MaxShards).Commands(MaxShards, splits.Span(2), size))
		first := slices.IndexFunc(commands, func(c Command) bool { load, ok := c.(Load); return ok && len(load.Leases) == 0 })
		require.Greater(t, len(commands)-first, 2)
		want := fill(commands)
		for seed := range uint64(20) {
			reordered := slices.Concat(commands, commands[first:])
			loads := reordered[first:]
			rand.New(rand.NewPCG(seed, 0)).Shuffle(len(loads), func(i, j int) { loads[i], loads[j] = loads[j], loads[i] })
			require.Equal(t, want, fill(reordered), "size %d, seed %d", size, seed)
		}
	}
}

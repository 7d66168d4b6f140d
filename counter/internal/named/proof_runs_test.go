//go:build extended && proof

package named

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof/prooftest"
)

// The laws of merging run on the states that any nodes have had at any times, in runs
// with crashes and with one node whose disk is rolled back. The theorems about the
// stock exclude such a disk, and have runs of their own.
func TestTheoremsHoldInRuns(t *testing.T) {
	calls := &prooftest.Calls{}
	mixedFolds := 0
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			for _, states := range statesOfRun(t, random) {
				pick := func() entry { return states[random.IntN(len(states))].unpack() }
				for range 50 {
					a, b, c := pick(), pick(), pick()
					if a.folded != b.folded && len(a.cells) > 0 && len(b.cells) > 0 {
						mixedFolds++
					}
					calls.Run(t, func() { checkLaws(a, b, c) })
				}
			}
		})
	}
	require.Positive(t, mixedFolds)
	auditRuns(t, calls)
	calls.Check(t)
}

// statesOfRun returns the different states of a counter, and of a bounded one.
func statesOfRun(t *testing.T, random *rand.Rand) (states [2][]packed) {
	h := &history{world: newWorld(t, 3), victim: 1, trades: map[int]int64{}}
	for range 250 {
		h.act(random)
		for _, p := range h.nodes {
			for i, key := range []Key{views, stock} {
				if state := p.packed(key); !slices.Contains(states[i], state) {
					states[i] = append(states[i], state)
				}
			}
		}
	}
	return states
}

func checkLaws(a, b, c entry) {
	for _, one := range slices.Concat(a.cells, b.cells, c.cells) {
		at := slotOf(one)
		isIdempotent(a, at)
		isCommutative(a, b, at)
		isAssociative(a, b, c, at)
		isLatest(a, b, at)
	}
}

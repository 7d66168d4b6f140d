//go:build extended

package check_test

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/check"
)

// TestSpillingAndResumingChangeNothing compares checks in memory with checks that
// have almost no memory, and with checks that are interrupted again and again.
func TestSpillingAndResumingChangeNothing(t *testing.T) {
	check.WithoutLeastMemory(t)
	check.WithSmallPartialGraphs(t)
	seed, verdicts, resumed := sample.Seed(t), map[check.Verdict]int{}, 0
	cases, sizes := uint64(1), 1
	if sample.Full() {
		cases, sizes = 80, 12
	}
	for i := range cases {
		r := rand.New(rand.NewPCG(seed, i))
		body, config := drawModel(r, 10+r.IntN(sizes))
		m := load(t, moduleFiles(body, config))
		want, err := m.check(check.Options{Workers: 1}, 0)
		require.NoError(t, err)
		verdicts[want.Verdict]++
		for _, most := range []int{1, 3} {
			options := func() check.Options {
				return check.Options{Workers: 1 + r.IntN(most), Memory: []int64{1, 1 << 16, 0}[r.IntN(3)], Dir: t.TempDir()}
			}
			spilled, err := m.check(check.Options{Workers: most, Memory: 1}, 0)
			require.NoError(t, err)
			got, interrupts := resume(t, m, options, func() int64 { return 1 + r.Int64N(want.Stats.Distinct/2+1) })
			resumed += interrupts
			for _, got := range []*check.Result{spilled, got} {
				requireSame(t, m, want, got, most == 1, body+"\n"+config)
			}
		}
	}
	require.Greater(t, resumed, int(cases))
	if sample.Full() {
		require.Len(t, verdicts, 4, "OK, and violations of three kinds")
	}
}

// TestLivenessTakes200BytesForAState gives the search no directory, so it fails
// if anything exceeds its share of the memory.
func TestLivenessTakes200BytesForAState(t *testing.T) {
	check.WithoutLeastMemory(t)
	const side = 100
	m, none := load(t, gridFiles(side-1, "PROPERTY Ends")), filepath.Join(t.TempDir(), "none")
	r, err := m.check(check.Options{Memory: 200 * side * side, Dir: none}, 0)
	require.NoError(t, err)
	require.Equal(t, check.OK, r.Verdict)
	require.Equal(t, int64(side*side), r.Stats.Distinct)
	_, err = m.check(check.Options{Memory: 100 * side * side, Dir: none}, 0)
	require.ErrorIs(t, err, os.ErrNotExist)
}

func TestManyInitialStatesSpill(t *testing.T) {
	check.WithoutLeastMemory(t)
	m := load(t, moduleFiles("EXTENDS Naturals\nVARIABLE x\nInit == \\E n \\in 1..2 : x \\in 1..9000\nNext == x' = 1", "INIT Init NEXT Next"))
	r, err := m.check(check.Options{Memory: 1}, 0)
	require.NoError(t, err)
	require.Equal(t, check.Stats{Initial: 18000, Generated: 27000, Distinct: 9000, Depth: 1, Spilled: 9000, Duration: r.Stats.Duration}, r.Stats)
}

func TestUnfinishedCheckOfAPartialGraphIsReported(t *testing.T) {
	check.WithoutPartialGrace(t)
	r, err := retrying(t, 0, weakDelivery, "").check(check.Options{LivenessAtEnd: true}, 20)
	require.NoError(t, err)
	require.Equal(t, check.Undecided, r.Verdict)
	require.Len(t, r.Warnings, 1)
	require.Contains(t, r.Warnings[0], "interrupted too")
}

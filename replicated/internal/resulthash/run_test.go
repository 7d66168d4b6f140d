package resulthash

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

func hashesOfRun(index uint64, results ...string) Pair {
	var h Hasher
	exact := h.HashRun(index, rsm.Outcome{Kind: rsm.Applied, Session: 2, Seq: 3, Result: shared.Join(results)}, results)
	return Pair{Exact: exact, Loose: h.LooseRun(index, exact, results)}
}

func TestTheHashOfARunListsExactlyItsUndecodableCommands(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		texts := []string{"a", `={"A":1}`}
		if rapid.Bool().Draw(t, "skips") {
			texts = append(texts, undecoded.Result)
		}
		results := rapid.SliceOfN(rapid.SampledFrom(texts), 1, shared.MaxCommands).Draw(t, "results")
		hashes := hashesOfRun(rapid.Uint64().Draw(t, "index"), results...)

		for _, hash := range []uint64{hashes.Exact, hashes.Loose} {
			require.True(t, IsOf(hash, 2, 3))
			for i := range shared.MaxCommands {
				require.Equal(t, i < len(results) && results[i] == undecoded.Result, SkipsOf(hash).Has(i))
			}
		}
	})
}

func TestOneDifferingResultChangesTheHashOfARun(t *testing.T) {
	for _, last := range []string{"z", undecoded.Result} {
		results := append(slices.Repeat([]string{`={"A":1,"B":2}`}, shared.MaxCommands-1), last)
		right := hashesOfRun(7, results...)
		for i := range shared.MaxCommands - 1 {
			wrong := slices.Clone(results)
			wrong[i] = strings.Replace(wrong[i], "2", "3", 1)
			require.False(t, right.Same(hashesOfRun(7, wrong...)), "result %d", i)

			wrong[i] = `={"B":2,"A":1}`
			require.True(t, right.Same(hashesOfRun(7, wrong...)), "the order of the fields of result %d", i)
		}
	}
}

func TestOnlySkipsDropsTheResultsOfAnyEntry(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		hash := Mix(rapid.Uint64().Draw(t, "seed"))
		copied := OnlySkips(hash)
		require.True(t, IsOnlySkips(copied))
		require.Equal(t, SkipsOf(hash), SkipsOf(copied))
		require.False(t, CommandsDiffer(hash, copied))
		require.True(t, IsLoose(copied) || !HasResult(copied), "it must not pass for an exact hash")
	})
}

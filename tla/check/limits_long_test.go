//go:build extended

package check_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/eval"
)

func TestSpillingChangesNothing(t *testing.T) {
	want := run(t, grid(3, 29), check.Options{Workers: 1})
	require.Zero(t, want.Stats.Spilled)
	require.Equal(t, int64(27000), want.Stats.Distinct)
	bad := grid(3, 29)
	bad.Invariants = []*eval.Predicate{bad.less(86)}
	wantBad := run(t, bad, check.Options{Workers: 1})
	for _, memory := range []int64{1, 10_000} {
		for _, workers := range []int{1, 3} {
			dir := t.TempDir()
			o := check.Options{Workers: workers, Memory: memory, Dir: dir}
			r := run(t, grid(3, 29), o)
			require.Positive(t, r.Stats.Spilled)
			r.Stats.Spilled, r.Stats.Duration = 0, want.Stats.Duration
			if workers > 1 { // With several workers, which of several edges finds a state first is random.
				for i := range r.Actions {
					r.Actions[i].Distinct = want.Actions[i].Distinct
				}
			}
			require.Equal(t, want, r)
			r = run(t, bad, o)
			require.Len(t, r.Trace, 87)
			if workers == 1 {
				require.Equal(t, names(wantBad), names(r))
			}
			requireBehavior(t, bad, r.Trace)
			left, err := os.ReadDir(dir)
			require.NoError(t, err)
			require.Empty(t, left, "files are removed")
		}
	}
}

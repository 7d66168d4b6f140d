//go:build extended

package exhaustive_test

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
)

func TestProgressIsTold(t *testing.T) {
	var told []exhaustive.Progress
	found, err := exhaustive.Check(ctx, grid(3, 60), exhaustive.Options{
		Interval: time.Millisecond, Progress: func(p exhaustive.Progress) { told = append(told, p) },
	})
	require.NoError(t, err)
	require.True(t, found.Complete)
	require.NotEmpty(t, told)
	for i, p := range told {
		require.Equal(t, "search", p.Phase)
		require.LessOrEqual(t, p.Generated, found.Generated)
		require.LessOrEqual(t, p.Level, found.Depth)
		require.Positive(t, p.Elapsed)
		require.GreaterOrEqual(t, p.Rate, 0.0)
		if i > 0 {
			require.GreaterOrEqual(t, p.Level, told[i-1].Level)
			require.GreaterOrEqual(t, p.Generated, told[i-1].Generated)
		}
	}
}

func TestSpillingChangesNothing(t *testing.T) {
	sys := grid(3, 19)
	want, err := exhaustive.Check(ctx, sys, exhaustive.Options{})
	require.NoError(t, err)
	require.Zero(t, want.Spilled)
	require.Equal(t, uint64(8000), want.Distinct)
	for _, memory := range []int64{1, 20_000, 60_000} {
		for _, workers := range []int{1, 3} {
			dir := t.TempDir()
			found, err := exhaustive.Check(ctx, sys, exhaustive.Options{Workers: workers, Memory: memory, Dir: dir})
			require.NoError(t, err)
			require.Positive(t, found.Spilled)
			found.Spilled, found.Elapsed, found.Sites = 0, want.Elapsed, want.Sites
			require.Equal(t, want, found)
			left, err := os.ReadDir(dir)
			require.NoError(t, err)
			require.Empty(t, left, "files are removed")
		}
	}
}

func TestRunsAreFoundInSpilledLevels(t *testing.T) {
	sys := grid(3, 15)
	sys.Properties = []explore.Property{{Name: "sum", Kind: explore.Always, Holds: func(w *explore.World) error {
		sum := 0
		for _, n := range w.Nodes {
			sum += n.Machine.(*doll).n
		}
		if sum > 37 {
			return errors.New("too much")
		}
		return nil
	}}}
	want := violation(t, sys, exhaustive.Options{})
	require.Len(t, want.Run.Transitions, 38)
	require.Equal(t, events(want), events(violation(t, sys, exhaustive.Options{Memory: 1})))
}

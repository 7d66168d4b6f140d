//go:build extended

package faulttest

import (
	"context"
	"flag"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// withoutFailover returns a run whose faults each wait for as long as they may.
func withoutFailover(t *testing.T, faults int) settings {
	c := (&cluster{failover: time.Hour, direct: true}).config()
	c.Faults, c.Seed, c.Dir = slices.Repeat(c.Faults, faults), 1, t.TempDir()
	return c
}

func TestBudgetFollowsTheTimeoutOfGoTest(t *testing.T) {
	timeout := flag.Lookup("test.timeout").Value.(flag.Getter).Get().(time.Duration)
	if timeout == 0 {
		require.Nil(t, binaryBudget())
		return
	}
	require.Equal(t, timeout/4, binaryBudget().total)
}

// Without the budget, these 24 faults would take more than 12 minutes.
func TestRunsShareTheTimeoutOfGoTest(t *testing.T) {
	useBinaryBudget(t, newBudget(10*time.Minute))
	synctest.Test(t, func(t *testing.T) {
		var faults []FaultReport
		for range 6 {
			c := withoutFailover(t, 4)
			r, err := RunWith(t.Context(), c.Config, c.Options)
			require.NoError(t, err)
			faults = append(faults, r.Faults()...)
		}
		var total time.Duration
		for _, f := range faults {
			total += f.Length
		}
		require.Greater(t, faults[0].Length, defaultFailover)
		require.LessOrEqual(t, total, 150*time.Second+24*defaultLength)
		require.Contains(t, faults[23].Warning, "the time for waiting is used up")

		c := withoutFailover(t, 1)
		c.Failover = defaultFailover
		r, err := RunWith(t.Context(), c.Config, c.Options)
		require.NoError(t, err)
		require.Greater(t, r.Faults()[0].Length, defaultFailover, "an explicit setting keeps its meaning")
	})
}

func TestDefaultFaultsFitTheDeadlineOfTheContext(t *testing.T) {
	useBinaryBudget(t, nil)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		c := withoutFailover(t, 3)
		r, err := RunWith(ctx, c.Config, c.Options)
		require.NoError(t, err)
		require.Len(t, r.Faults(), 3)
	})
}

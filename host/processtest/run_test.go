package processtest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
)

func TestWhatComesOfARun(t *testing.T) {
	needSignals(t)
	for _, c := range []struct {
		name, program string
		do            func(context.Context, *Cluster) error
		outcome       evidence.Outcome
		result        string
	}{
		{"faults", echoes, func(ctx context.Context, c *Cluster) error {
			for _, f := range []Fault{Kill, PowerFailure, RollingRestart} {
				f.Do(ctx, c, c.Random(1))
				for _, m := range c.Members {
					answer, err := m.Ask(ctx, "hello")
					require.NoError(t, err)
					require.Equal(t, "hello", answer)
				}
			}
			return nil
		}, evidence.Holds, "0 faults of 0 kinds, seed 7"},
		{"a node stops", echoes, func(ctx context.Context, c *Cluster) error {
			_, err := c.Members[1].Ask(ctx, "stop")
			require.Error(t, err)
			<-ctx.Done()
			_, err = c.Members[1].Ask(t.Context(), "hello")
			require.ErrorIs(t, err, ErrNoEffect)
			return nil
		}, evidence.Violated, "node 2 exited unexpectedly: exit code 3, see node-2.log"},
		{"no such program", "none", func(context.Context, *Cluster) error { return nil }, evidence.Violated, "exited unexpectedly: exit code 3"},
		{"the caller finds something", echoes, func(_ context.Context, c *Cluster) error {
			c.Violate("%d is odd", 3)
			return nil
		}, evidence.Violated, "3 is odd"},
		{"the caller fails", echoes, func(context.Context, *Cluster) error { return errors.New("no time") }, evidence.Undecided, "no time"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, err := Run(t.Context(), Options{Program: c.program, Nodes: 2, Seed: 7, Dir: t.TempDir()}, func(ctx context.Context, all *Cluster) error {
				all.Start(ctx)
				return c.do(ctx, all)
			})
			rung := r.Rung(err)
			require.Equal(t, c.outcome, rung.Outcome)
			require.Contains(t, rung.Result, c.result)
			if strings.Contains(c.result, "exited unexpectedly") {
				require.NotContains(t, rung.Result, "\n")
				require.Regexp(t, `^\| stopped: (EOF|no program "none")\n`, rung.Details)
			}
			if c.outcome == evidence.Violated {
				require.FileExists(t, r.Evidence+"/faults.log")
			} else {
				require.Empty(t, r.Evidence)
			}
		})
	}
}

func TestAwait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		check := func(ctx context.Context) error {
			if calls++; calls < 5 {
				return errors.New("not yet")
			}
			<-ctx.Done()
			return ctx.Err()
		}
		require.EqualError(t, Await(t.Context(), time.Minute, check), "not yet", "what it said before its time was over")
		require.ErrorIs(t, Await(t.Context(), time.Minute, check), context.DeadlineExceeded)
		require.NoError(t, Await(t.Context(), time.Minute, func(context.Context) error { return nil }))
		ended, end := context.WithCancel(t.Context())
		end()
		require.NoError(t, Await(ended, time.Minute, check))
	})
}

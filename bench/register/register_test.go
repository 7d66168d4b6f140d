package register

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// run lets one client for each key make its part of count calls, one after the other,
// and returns how long each call took, in no order.
func run(tb testing.TB, count int, do func(key int) error) []time.Duration {
	tb.Helper()
	var left atomic.Int64
	left.Store(int64(count))
	return runWhile(tb, func() bool { return left.Add(-1) >= 0 }, do)
}

func runWhile(tb testing.TB, more func() bool, do func(key int) error) []time.Duration {
	tb.Helper()
	took := make([][]time.Duration, keyCount)
	require.NoError(tb, drive.Together(tb.Context(), keyCount, func(_ context.Context, key int) (err error) {
		for err == nil && more() {
			begin := time.Now()
			err = do(key)
			took[key] = append(took[key], time.Since(begin))
		}
		return err
	}))
	return slices.Concat(took...)
}

func start(tb testing.TB, name string) cluster {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), startTimeout)
	defer cancel()
	for _, s := range systems {
		if s.name == name {
			c, err := s.start(ctx, tb.TempDir())
			require.NoError(tb, err)
			tb.Cleanup(func() { require.NoError(tb, c.Close()) })
			run(tb, 10*keyCount, func(key int) error { return c.Increment(ctx, key) }) // all are connected
			return c
		}
	}
	tb.Fatalf("there is no system %s", name)
	return nil
}

var operations = []struct {
	name string
	do   func(context.Context, cluster, int) error
}{
	{"update", func(ctx context.Context, c cluster, key int) error { return c.Increment(ctx, key) }},
	{"read", func(ctx context.Context, c cluster, key int) error {
		_, err := c.Read(ctx, key)
		return err
	}},
}

// Benchmark is for profiles. TestFigures compares the systems.
func Benchmark(b *testing.B) {
	for _, s := range systems {
		b.Run("system="+s.name, func(b *testing.B) {
			c := start(b, s.name)
			for _, o := range operations {
				b.Run("op="+o.name, func(b *testing.B) {
					run(b, b.N, func(key int) error { return o.do(b.Context(), c, key) })
				})
			}
		})
	}
}

// TestBothCount: both systems do the work that is measured.
func TestBothCount(t *testing.T) {
	for _, s := range systems {
		t.Run(s.name, func(t *testing.T) {
			c := start(t, s.name)
			run(t, 100, func(key int) error { return c.Increment(t.Context(), key) })
			sum := 0
			for key := range keyCount {
				n, err := c.Read(t.Context(), key)
				require.NoError(t, err)
				sum += n
			}
			require.Equal(t, 10*keyCount+100, sum)
		})
	}
}

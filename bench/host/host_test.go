package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Benchmark measures commands.
func Benchmark(b *testing.B) {
	loads := []struct{ bytes, clients, keys int }{
		{16, 1, keys}, {16, 16, keys}, {16, 256, keys}, {16, 2048, keys},
		{1024, 256, keys}, {100 << 10, 16, 100},
	}
	for _, s := range slices.Concat(systems, []system{{"floor", startFloor}}) {
		with(b, s, 0, 16, keys, func(start func(testing.TB) cluster) {
			for _, l := range loads {
				b.Run(fmt.Sprintf("system=%s/bytes=%d/clients=%d", s.name, l.bytes, l.clients), func(b *testing.B) {
					measure(b, l.clients, write(b.Context(), start(b), l.bytes, l.keys))
				})
			}
		})
	}
}

// BenchmarkDelay measures commands of 16 bytes, with a one-way delay of 1 ms
// between the nodes.
func BenchmarkDelay(b *testing.B) {
	for _, s := range libraries {
		with(b, s, time.Millisecond, 16, keys, func(start func(testing.TB) cluster) {
			for _, clients := range []int{1, 256, 2048} {
				b.Run(fmt.Sprintf("system=%s/clients=%d", s.name, clients), func(b *testing.B) {
					measure(b, clients, write(b.Context(), start(b), 16, keys))
				})
			}
		})
	}
}

// BenchmarkRead measures linearizable reads of values of 1 KB, without commands
// at the same time.
func BenchmarkRead(b *testing.B) {
	for _, s := range systems {
		with(b, s, 0, 1024, keys, func(start func(testing.TB) cluster) {
			for _, clients := range []int{1, 16, 256} {
				b.Run(fmt.Sprintf("system=%s/clients=%d", s.name, clients), func(b *testing.B) {
					c := start(b)
					measure(b, clients, func(i int) error {
						value, err := c.Read(b.Context(), key(i%keys))
						if err == nil && len(value) != 1024-keyDigits {
							err = fmt.Errorf("read %d bytes of key %d", len(value), i%keys)
						}
						return err
					})
				})
			}
		})
	}
}

// BenchmarkSnapshot measures commands of 1 KB, by 16 clients. The state has 205
// MB. The benchmark first runs without snapshots, and then while one node
// writes one snapshot after the other. hashicorp/raft and dragonboat also
// compact their logs, while Tenet and etcd write a backup and do not.
func BenchmarkSnapshot(b *testing.B) {
	const keys = 200_000
	for _, s := range systems {
		with(b, s, 0, 1024, keys, func(start func(testing.TB) cluster) {
			b.Run(fmt.Sprintf("system=%s/snapshot=none", s.name), func(b *testing.B) {
				measure(b, 16, write(b.Context(), start(b), 1024, keys))
			})
			b.Run(fmt.Sprintf("system=%s/snapshot=running", s.name), func(b *testing.B) {
				c := start(b)
				stop := snapshots(b.Context(), c)
				measure(b, 16, write(b.Context(), c, 1024, keys))
				count, err := stop()
				require.NoError(b, err)
				b.ReportMetric(float64(count), "snapshots")
			})
		})
	}
}

// snapshots takes snapshots until stop is called. stop returns how many were
// begun.
func snapshots(ctx context.Context, c cluster) (stop func() (int, error)) {
	var running sync.WaitGroup
	var count int
	var err error
	done := make(chan struct{})
	running.Go(func() {
		for err == nil {
			count++
			err = c.Snapshot(ctx)
			select {
			case <-done:
				return
			default:
			}
		}
	})
	return func() (int, error) {
		close(done)
		running.Wait()
		return count, err
	}
}

// with calls f with a function that returns a cluster whose keys have values.
// Each call of this function returns the same cluster. The first call starts
// it, because the benchmarks of f may not be among those that are run. The
// cluster is stopped when f returns.
func with(b *testing.B, s system, delay time.Duration, bytes, keys int, f func(start func(testing.TB) cluster)) {
	b.Helper()
	var c cluster
	f(func(tb testing.TB) cluster {
		tb.Helper()
		if c != nil {
			return c
		}
		dir, err := os.MkdirTemp(b.TempDir(), "")
		require.NoError(tb, err)
		net, err := newNetwork(b.Context(), delay)
		require.NoError(tb, err)
		c, err = s.start(b.Context(), dir, net)
		require.NoError(tb, err)
		_, err = run(256, keys, write(b.Context(), c, bytes, keys))
		require.NoError(tb, err)
		return c
	})
	if c != nil {
		require.NoError(b, c.Close())
	}
}

// BenchmarkDisk measures how long the disk takes to make 4 KiB durable at the
// end of a file. No system can answer a single client faster.
func BenchmarkDisk(b *testing.B) {
	file, err := os.CreateTemp(b.TempDir(), "")
	require.NoError(b, err)
	block := make([]byte, 4096)
	measure(b, 1, func(int) error {
		_, err := file.Write(block)
		return errors.Join(err, file.Sync())
	})
	require.NoError(b, file.Close())
}

// TestSystems checks that all systems do the work that is measured. Each must
// apply the commands of many clients once, answer each with its own result, and
// have the data after a restart.
func TestSystems(t *testing.T) {
	const commands = 500
	for _, s := range systems {
		t.Run(s.name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			dir := t.TempDir()
			net, err := newNetwork(ctx, 0)
			require.NoError(t, err)
			c, err := s.start(ctx, dir, net)
			require.NoError(t, err)

			results := make([]string, commands)
			_, err = run(16, commands, func(i int) error {
				result, err := c.Do(ctx, command(i, fmt.Sprintf("%016d", i)))
				results[i] = result
				return err
			})
			require.NoError(t, err)
			var want []string
			for i := range commands {
				want = append(want, fmt.Sprint(i+1))
			}
			require.ElementsMatch(t, want, results)
			require.NoError(t, c.Snapshot(ctx))
			require.NoError(t, c.Close())

			c, err = s.start(ctx, dir, net)
			require.NoError(t, err)
			value, err := c.Read(ctx, key(123))
			require.NoError(t, err)
			require.Equal(t, "00000123", value)
			result, err := c.Do(ctx, command(0, strings.Repeat("v", 16)))
			require.NoError(t, err)
			require.Equal(t, fmt.Sprint(commands+1), result)
			require.NoError(t, c.Close())
		})
	}
}

// No library finds a way around the proxies.
func TestCommandsWaitForARoundTrip(t *testing.T) {
	const delay = 20 * time.Millisecond
	for _, s := range libraries {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			net, err := newNetwork(t.Context(), delay)
			require.NoError(t, err)
			c, err := s.start(t.Context(), t.TempDir(), net)
			require.NoError(t, err)
			took, err := run(1, 5, write(t.Context(), c, 16, keys))
			require.NoError(t, errors.Join(err, c.Close()))
			require.GreaterOrEqual(t, slices.Min(took), 2*delay)
		})
	}
}

func TestRunMakesEachCallOnce(t *testing.T) {
	var mutex sync.Mutex
	calls := map[int]int{}
	took, err := run(4, 100, func(i int) error {
		mutex.Lock()
		defer mutex.Unlock()
		calls[i]++
		return nil
	})
	require.NoError(t, err)
	require.Len(t, took, 100)
	require.Len(t, calls, 100)

	_, err = run(4, 100, func(int) error { return os.ErrDeadlineExceeded })
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
}

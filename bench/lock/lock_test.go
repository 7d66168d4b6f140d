package bench

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// started starts a service and clients for a test.
func started(tb testing.TB, start func(context.Context, string) (service, error), clients int) []locker {
	tb.Helper()
	_, all := startedService(tb, start, clients)
	return all
}

func startedService(tb testing.TB, start func(context.Context, string) (service, error), clients int) (service, []locker) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	s, err := start(ctx, tb.TempDir())
	require.NoError(tb, err)
	tb.Cleanup(func() { require.NoError(tb, s.Close()) })
	all := make([]locker, clients)
	for i := range all {
		all[i], err = s.client(ctx)
		require.NoError(tb, err)
		tb.Cleanup(func() { require.NoError(tb, all[i].Close()) })
	}
	return s, all
}

// TestLocksExclude: every system does the work that is measured.
func TestLocksExclude(t *testing.T) {
	for _, system := range systems {
		t.Run(system.name, func(t *testing.T) {
			inside, taken := 0, 0
			clients := started(t, system.start, 4)
			err := drive.Share(len(clients), 40, func(client, _ int) error {
				unlock, err := clients[client].lock(t.Context(), "one")
				if err != nil {
					return err
				}
				inside++ // the race detector would notice two
				assert.Equal(t, 1, inside)
				taken++
				inside--
				return unlock()
			})
			require.NoError(t, err)
			require.Equal(t, 40, taken)
		})
	}
}

// Benchmark measures pairs of lock and unlock. Clients have a lock each, or one
// lock together.
func Benchmark(b *testing.B) {
	for _, system := range systems {
		for _, load := range []struct {
			name    string
			clients int
			one     bool
		}{{"apart/clients=1", 1, false}, {"apart/clients=16", 16, false}, {"apart/clients=256", 256, false}, {"together/clients=2", 2, true}, {"together/clients=16", 16, true}} {
			b.Run("system="+system.name+"/"+load.name, func(b *testing.B) {
				clients := started(b, system.start, load.clients)
				b.ResetTimer()
				err := drive.Share(len(clients), b.N, func(client, _ int) error {
					name := "one"
					if !load.one {
						name = fmt.Sprint("of-", client)
					}
					unlock, err := clients[client].lock(b.Context(), name)
					if err != nil {
						return err
					}
					return unlock()
				})
				b.StopTimer()
				require.NoError(b, err)
				b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "pairs/s")
			})
		}
	}
}

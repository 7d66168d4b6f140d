package bench

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/internal/tenetcluster"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/replicated"
)

// BenchmarkCatchUp measures how long a follower of Tenet takes from its start until it
// has applied all commands that it has missed. An explicit SnapshotBytes of 64 MiB is
// the default without early snapshots.
func BenchmarkCatchUp(b *testing.B) {
	for _, load := range []struct{ bytes, keys, missed int }{
		{16, keys, 50_000}, {16, keys, 500_000}, {256, keys, 100_000}, {1024, 50_000, 50_000},
	} {
		for _, snapshotBytes := range []int64{0, 64 << 20} {
			name := fmt.Sprintf("bytes=%d/keys=%d/missed=%d/SnapshotBytes=%d", load.bytes, load.keys, load.missed, snapshotBytes)
			b.Run(name, func(b *testing.B) {
				ctx := b.Context()
				configure := func(c *replicated.Config) { c.SnapshotBytes = snapshotBytes }
				c, err := tenetcluster.StartWith(ctx, configure, b.TempDir(), loopback.Addresses, newStore)
				require.NoError(b, err)
				put := write(ctx, &tenet{Cluster: c}, load.bytes, load.keys)
				_, err = run(256, load.keys, put)
				require.NoError(b, err)

				var took []time.Duration
				for b.Loop() {
					restart, err := c.StopFollower(ctx)
					require.NoError(b, err)
					_, err = run(256, load.missed, put)
					require.NoError(b, err)

					begun := time.Now()
					follower, err := restart(&store{})
					require.NoError(b, err)
					require.NoError(b, follower.Read(ctx, func() {}))
					took = append(took, time.Since(begun))
				}
				slices.Sort(took)
				b.ReportMetric(0, "ns/op") // it would include the missed commands
				b.ReportMetric(milliseconds(took[len(took)/2]), "median-ms")
				b.ReportMetric(milliseconds(took[0]), "min-ms")
				b.ReportMetric(milliseconds(took[len(took)-1]), "max-ms")
				require.NoError(b, c.Close())
			})
		}
	}
}

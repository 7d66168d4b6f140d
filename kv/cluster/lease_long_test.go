//go:build extended

package cluster

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/client"
)

func TestLeasesOutliveHandoffsAndFailovers(t *testing.T) {
	simulate(t, 2, placed, func(t *testing.T, w *world) {
		ctx, s, remote := within(t, time.Hour), w.at(1).Shards(), w.dial()
		defer func() { require.NoError(t, remote.Close(ctx)) }()
		var many []string
		for i := range 70 { // more than a lease tracks one by one
			many = append(many, fmt.Sprint("k", i))
		}
		kept, revoked := leaseKeys(t, remote, 8*time.Second, "a", "x"), leaseKeys(t, s, 8*time.Second, append(many, "z")...)
		require.NoError(t, s.Split(ctx, "m"))
		require.NoError(t, s.Split(ctx, "f"))
		require.NoError(t, s.Merge(ctx, "m"))
		w.crash(2)
		time.Sleep(12 * time.Second)
		require.NoError(t, kept.Context().Err())
		require.Len(t, everything(t, w.at(3)), 73)
		require.NoError(t, revoked.Revoke(ctx))
		require.Len(t, everything(t, w.at(3)), 2)

		w.net.Isolate("client")
		until(t, "a key expires", func() bool { return len(everything(t, w.at(3))) < 2 })
		require.ErrorIs(t, context.Cause(kept.Context()), client.ErrLost)
		until(t, "both keys expire", func() bool { return len(everything(t, w.at(3))) == 0 })
	})
}

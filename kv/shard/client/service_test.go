package client

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

func TestDoneWaitsForAllShards(t *testing.T) {
	run(t, replicated.Raft, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1]
		done := s.Done()
		require.NoError(t, s.Nodes()[0].Close(ctx))
		synctest.Wait()
		select {
		case <-done:
			t.Fatal("done while two shards run")
		default:
			require.NoError(t, s.Err())
		}
		require.NoError(t, s.Shutdown(ctx))
		<-done
		require.ErrorIs(t, s.Err(), replicated.ErrClosed)
	})
}

package client

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/kv"
)

// serveOldCalls makes a node refuse the calls that release d16ed477 lacks, with
// the error of that release.
func serveOldCalls(n *node) {
	n.serving.Close()
	n.serving = rpc.Serve(n.server.Host(), callKind(n.config.FirstGroup), func(ctx context.Context, request []byte) ([]byte, error) {
		if kind := request[0]; kind > callReport && kind < callPin {
			return nil, fmt.Errorf("the request is of kind %d, expected %d to %d", kind, callAsk, callReport)
		}
		return n.serve(ctx, request)
	})
}

func TestAClientFallsBackToOldCalls(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		for _, id := range nodes {
			serveOldCalls(c.stores[id].node)
		}
		s := c.dial(ctx)
		require.Nil(t, s.origin.Load())
		for _, key := range []string{"a", "b", "z"} {
			require.NoError(t, putKey(ctx, s, key))
		}

		view := s.begin(true)
		view.Retry() // on a snapshot
		require.NoError(t, view.drive(ctx))
		require.NoError(t, putKey(ctx, s, "c"))
		get := kv.Get(kv.Prefix(""))
		get.Limit, get.Without = 1, kv.WithoutValues
		page, err := view.readPage(ctx, get)
		require.NoError(t, err)
		require.EqualValues(t, 3, page.Count)
		require.Len(t, page.Pairs, 1)
		require.Empty(t, page.Pairs[0].Value)

		for _, id := range nodes { // the upgrade
			c.stop(id)
			c.start(id)
		}
		eventually(t, func() bool { return s.origin.Load() != nil })
		require.Len(t, contents(ctx, t, s), 4)
	})
}

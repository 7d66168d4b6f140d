//go:build extended

package main

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

type lines chan string

func (l lines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}

func TestTheNextCandidateTakesOver(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return client.NewService() }}, func(t *testing.T, c *replicatedtest.Cluster) {
		work := func(ctx context.Context) error {
			<-ctx.Done()
			return nil
		}
		start := func(name string) (out lines, stop func()) {
			ctx, cancel := context.WithCancel(t.Context())
			conn, out, ended := c.Dial(), make(lines, 4), make(chan error)
			go func() { ended <- run(ctx, conn, name, work, out) }()
			return out, func() {
				cancel()
				require.NoError(t, <-ended)
			}
		}
		ann, stopAnn := start("ann")
		require.Equal(t, "ann leads\n", <-ann)
		bob, stopBob := start("bob")
		defer stopBob()
		require.Equal(t, "ann leads\n", <-bob)
		stopAnn()
		require.Equal(t, "bob leads\n", <-bob)
	})
}

package hashicorp

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// startAlone starts a cluster of one server, and waits until it leads.
func startAlone(t *testing.T, network *transporttest.Net, host string) *server {
	t.Helper()
	node, err := startServer(&service.Process{
		Settings: service.Settings{deploymentSetting: host, "batching": "off", "rejoin": "off", "store": "off"},
		Config: replicated.Config{
			ID: 1, Peers: replicated.Peers{1: host + ":7000"},
			Folder: disktest.New(1).Folder(), Network: network.Host(host), SegmentBytes: 64 << 10, Logger: slog.New(slog.DiscardHandler),
		},
		Report:  func(any) {},
		Compute: func() {},
	})
	require.NoError(t, err)
	t.Cleanup(func() {
		require.NoError(t, node.Shutdown(context.Background()))
		time.Sleep(time.Second) // server.follow must wake before the bubble ends
	})
	s := node.(*server)
	require.True(t, <-s.raft.LeaderCh())
	return s
}

// The neighbor scenarios blame the product for whatever crosses between two clusters.
// So the application that they run must let nothing cross on its own connections.
func TestTheTestServerRefusesAnotherDeployment(t *testing.T) {
	for name, request := range map[string]apiRequest{
		"a command": {Command: "1 1 false||1"},
		"a join":    {Moved: raft.Server{ID: nameOf(1), Address: "theirs:7000"}},
		"a query":   {Returning: raft.Server{ID: nameOf(1), Address: "ours:7000"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := transporttest.NewLocal(1)
				ours, theirs := startAlone(t, network, "ours"), startAlone(t, network, "theirs")
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()

				_, err := ours.send(ctx, theirs.self().Address, request)
				require.ErrorIs(t, err, machine.ErrNotApplied)
				require.ErrorContains(t, err, errOtherDeployment.Error())

				_, err = theirs.send(ctx, theirs.self().Address, request)
				require.NoError(t, err)
			})
		})
	}
}

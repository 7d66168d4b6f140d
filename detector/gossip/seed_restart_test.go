package gossip

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
)

func TestTheOnlySeedRestartsAndIsReadyWithAllMembers(t *testing.T) {
	hosts := []string{"a", "b", "c", "d", "e"}
	// The members greet their seeds periodically, so the time of the restart matters.
	for _, phase := range []time.Duration{3 * time.Second, 8 * time.Second, 13 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			network := transporttest.New(1)
			startOn := func(host string) *Node {
				socket, err := network.Host(host).ListenDatagrams(":1")
				require.NoError(t, err)
				return start(t, Config{Name: host, Socket: socket, Seeds: []string{"a:1"}})
			}
			seed := startOn(hosts[0])
			for _, host := range hosts[1:] {
				startOn(host)
			}
			time.Sleep(time.Minute + phase) // virtual

			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			require.NoError(t, seed.Shutdown(ctx))
			seed = startOn(hosts[0])
			require.NoError(t, seed.Ready(ctx))
			require.Len(t, seed.Members(), len(hosts), "phase %v", phase)
		})
	}
}

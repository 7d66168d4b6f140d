package gossip_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector/gossip"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
)

func TestOnlyASeedThatStaysAwayIsWarnedAbout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.New(1)
		var log logtest.Log
		join := func(name, seed string) {
			socket, err := network.Host(name).ListenDatagrams(":1")
			require.NoError(t, err)
			n, err := gossip.Start(gossip.Config{Name: name, Socket: socket, Seeds: []string{seed}, Logger: log.Logger(slog.LevelWarn)})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, n.Close()) })
		}
		join("early", "seed:1")
		time.Sleep(10 * time.Second)
		join("seed", "seed:1")
		time.Sleep(time.Minute)
		require.Empty(t, log.Lines())

		network.Host("absent")
		join("lonely", "absent:1")
		time.Sleep(30 * time.Second)
		require.Len(t, log.Lines("no seed responds"), 1)
	})
}

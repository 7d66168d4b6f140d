package client

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestFaultsOfAnObserverDoNotReachTheLocks(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		var fault faulty.Fault
		defer fault.Repair()
		l := at(t, c, c.Leader(), Config{})
		held := must(t, l, "a")
		loop := func() {
			for _, err := range l.Observe(t.Context(), "a") {
				if err != nil {
					return // the test has ended
				}
				fault.In("loop")
			}
		}
		fault.Panic("loop")
		require.PanicsWithValue(t, faulty.Value, loop)
		fault.Block("loop")
		go loop()
		time.Sleep(2 * defaultTTL)
		require.NoError(t, held.Unlock(t.Context()))
		require.NoError(t, must(t, l, "a").Unlock(t.Context()))
	})
}

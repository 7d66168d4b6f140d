package group_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
)

func TestALargeRingSendsAndSuspectsMoreSlowly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const factor = 2
		s := newCluster(t, 10, group.Config{})
		time.Sleep(time.Second)
		before := s.hosts[1].Peers()[2].Sent
		time.Sleep(4 * time.Second)
		require.InDelta(t, 4*(10+2)/factor, s.hosts[1].Peers()[2].Sent-before, 4, "heartbeats and anti-entropy")
		s.crash(10)
		time.Sleep(time.Second)
		require.Empty(t, s.status(1).Suspects)
		time.Sleep(factor * suspicion)
		require.Equal(t, []machine.NodeID{10}, s.status(1).Suspects)
	})
}

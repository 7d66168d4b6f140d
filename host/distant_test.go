package host_test

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
)

// meetAcross founds the nodes 1 to 3 and, later by a time, the nodes 4 to 7, which list all
// seven. Then the first three list all seven too, and they meet over links with a latency. It returns the nodes that have stopped.
func meetAcross(t *testing.T, later, latency time.Duration) (stopped []machine.NodeID) {
	s := newSite(t)
	across := func(do func(from, to string)) {
		for a := 1; a <= 3; a++ {
			for b := 4; b <= 7; b++ {
				do(fmt.Sprint("node", a), fmt.Sprint("node", b))
				do(fmt.Sprint("node", b), fmt.Sprint("node", a))
			}
		}
	}
	across(s.network.Cut)
	var hosts [8]*host.Host
	var configs [8]host.Config
	var opening sync.WaitGroup
	for id := machine.NodeID(1); id <= 7; id++ {
		c, delay := s.empty(id, 7), later
		if id <= 3 { // the others wait that long for silent peers
			c, delay = s.empty(id, 3), time.Second
		}
		configs[id] = c
		opening.Go(func() {
			time.Sleep(delay)
			h, err := host.Open(c)
			if assert.NoError(t, err) {
				t.Cleanup(func() { _ = h.Close() }) // it may have failed
				hosts[id] = h
			}
		})
	}
	opening.Wait()
	settle()
	for id := machine.NodeID(1); id <= 3; id++ {
		require.NoError(t, hosts[id].Close())
		configs[id].Peers = configs[7].Peers
		require.NoError(t, s.open(configs[id]))
		hosts[id] = s.hosts[id]
	}
	across(func(from, to string) { s.network.Delay(from, to, latency/2, latency) })
	across(s.network.Heal)
	time.Sleep(time.Minute)
	for id := machine.NodeID(1); id <= 7; id++ {
		if err := hosts[id].Err(); err != nil {
			require.ErrorIs(t, err, host.ErrTwoClusters)
			stopped = append(stopped, id)
		}
	}
	return stopped
}

func TestAYoungerClusterStopsForADistantOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		require.Equal(t, []machine.NodeID{4, 5, 6, 7}, meetAcross(t, 5*time.Second, 100*time.Millisecond))
	})
}

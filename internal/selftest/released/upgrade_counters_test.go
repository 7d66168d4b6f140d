//go:build extended

package released

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// counterNodes is a group of counters by name.
type counterNodes struct {
	*processes
	views int // the sum of the acknowledged updates of that counter
}

// upgradeCounters has two clients in each process: one on its node, and a remote
// one on the next node, which may run the other version.
func upgradeCounters(t *testing.T, old, current program) {
	c := &counterNodes{processes: newProcesses(t, 3)}
	c.args = func(id machine.NodeID) []string {
		return []string{"--http", c.endpoints[id], "--server", c.peers[id%3+1]}
	}
	for _, id := range c.peers.IDs() {
		c.start(id, old)
	}
	c.exercise()
	for _, step := range []struct {
		id   machine.NodeID
		stop func(*process) error
	}{{1, graceful}, {2, kill}, {3, graceful}} {
		// The node stops while it has the rights to a stock, and misses an update.
		own := endpoint(c.endpoints[step.id] + "/local")
		other := endpoint(c.endpoints[step.id%3+1] + "/local")
		require.Equal(t, "added", c.add(own, "stock", 1))
		require.NoError(t, step.stop(c.running[step.id]))
		c.addView(other)

		c.start(step.id, current)
		c.awaitValue("views", c.views)
		require.Equal(t, "added", c.add(other, "stock", -1))
		c.exercise()
	}
}

// exercise makes each client update both counters.
func (c *counterNodes) exercise() {
	clients := c.localAndRemote()
	c.awaitValue("views", c.views)
	for _, e := range clients {
		c.addView(e)
	}
	c.awaitValue("views", c.views)

	// Each node stocks what the clients sell, so each fetches rights from each.
	for _, id := range c.peers.IDs() {
		supplier := endpoint(c.endpoints[id] + "/local")
		require.Equal(c, "added", c.add(supplier, "stock", len(clients)))
		for _, e := range clients {
			require.Equal(c, "added", c.add(e, "stock", -1), "client %s", e)
		}
	}
	for _, e := range clients {
		require.Equal(c, "sold out", c.add(e, "stock", -1), "client %s", e)
	}
	c.awaitValue("stock", 0)
	c.Logf("%v: all clients count %d views, and have sold exactly the stock", c.versions(), c.views)
}

func (c *counterNodes) addView(e endpoint) {
	require.Equal(c, "added", c.add(e, "views", 1))
	c.views++
}

// add retries only an update that was certainly not applied, so that the sums
// are exact.
func (c *counterNodes) add(e endpoint, name string, amount int) (result string) {
	c.await(fmt.Sprint("an update of ", name, " by ", e), func(ctx context.Context) (err error) {
		result, err = e.post(ctx, "/add", fmt.Sprint(name, " ", amount))
		require.NoError(c, err, "the outcome is unknown")
		if result == "not applied" {
			return fmt.Errorf("it was %s", result)
		}
		return nil
	})
	return result
}

func (c *counterNodes) awaitValue(name string, want int) {
	for _, e := range c.localAndRemote() {
		c.awaitResponse(e, "/value", name, fmt.Sprint(want))
	}
}

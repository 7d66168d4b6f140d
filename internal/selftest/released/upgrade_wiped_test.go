//go:build extended

package released

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// upgradeAndWipe checks that a cluster of the last release gets an ID, and what that protects.
func upgradeAndWipe(t *testing.T, old, current program) {
	c := newProcesses(t, 3)
	c.runRole("kv")
	c.startAll(old)
	oldClient, _ := c.startClient(old)
	c.call(oldClient, "/write", "1")
	for _, id := range c.peers.IDs() {
		c.stop(id, graceful)
		c.start(id, current)
		c.call(c.endpoint(id), "/read", "")
	}
	clusterID := c.awaitClusterID()
	newClient, _ := c.startClient(current)
	c.call(newClient, "/write", "2")
	c.call(oldClient, "/write", "3")
	written := c.call(oldClient, "/read", "")

	// Two machines boot without their volumes, before the third is back.
	for _, id := range c.peers.IDs() {
		c.stop(id, kill)
		require.NoError(t, os.Rename(c.dataDir(id), c.dataDir(id)+".unmounted"))
	}
	c.start(1, current)
	c.start(2, current)
	c.requireNoService(oldClient, newClient, c.endpoint(1))
	require.Contains(t, c.status(1).Waiting, "Is its volume mounted?")

	// The third is empty too, so these nodes on loopback create another cluster.
	c.start(3, current)
	require.NotEqual(t, clusterID, c.awaitClusterID())
	empty := c.call(c.endpoint(1), "/read", "")
	c.requireNoService(oldClient, newClient)
	require.Equal(t, empty, c.call(c.endpoint(1), "/read", ""), "a client has written to the other cluster")

	for _, id := range c.peers.IDs() {
		c.stop(id, kill)
		require.NoError(t, os.RemoveAll(c.dataDir(id)))
		require.NoError(t, os.Rename(c.dataDir(id)+".unmounted", c.dataDir(id)))
	}
	c.startAll(current)
	require.Equal(t, clusterID, c.awaitClusterID())
	require.Equal(t, written, c.call(c.endpoint(2), "/read", ""))
}

// awaitClusterID returns the ID that all nodes have.
func (c *processes) awaitClusterID() (clusterID string) {
	c.await("one cluster ID", func(context.Context) error {
		clusterID = c.status(1).ClusterID
		if clusterID == "" || c.status(2).ClusterID != clusterID || c.status(3).ClusterID != clusterID {
			return errors.New("the nodes have none, or several")
		}
		return nil
	})
	return clusterID
}

// requireNoService checks that no write succeeds within two election timeouts.
func (c *processes) requireNoService(callers ...caller) {
	for _, e := range callers {
		ctx, cancel := context.WithTimeout(c.Context(), 2*time.Second)
		_, err := e.post(ctx, "/write", "4")
		cancel()
		require.Error(c, err, "%v", e)
	}
}

//go:build extended

package released

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// waysToUpgrade are the parts of the refusal that tell an operator what to do.
var waysToUpgrade = []string{"stop all nodes", "one node at a time to release 7"}

// TestRollingUpgradeFromRelease6 checks that the checkout refuses peers and clients of
// release 6, and that both ways to upgrade in that error work.
func TestRollingUpgradeFromRelease6(t *testing.T) {
	skipUnlessRequested(t)
	release6 := releaseDd5ee4ed.program(t, plainNode)
	release7 := release15c13a1f2.program(t, plainNode)
	current := checkout.build(t, plainNode)

	// Each case begins with a cluster of release 6 that has data, under a load that
	// goes on until the case ends.
	run := func(name string, steps func(c *processes)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newProcesses(t, 3)
			c.runRole("plain")
			c.startAll(release6)
			clients := c.nodeClients()
			c.load = newLoad(c, clients)
			c.load.start(clients, newRegisterLoad(c))
			c.await("progress at release 6", c.load.progress)

			steps(c)

			c.await("progress after the upgrade", c.load.progress)
			c.load.check()
			c.awaitNoProblems()
		})
	}

	run("stop-all-nodes", func(c *processes) {
		c.stopAll()
		c.startAll(current)
	})

	run("pass-through-release-7", func(c *processes) {
		rolling{}.upgrade(c, release6, release7)
		rolling{}.upgrade(c, release7, current)
	})

	run("refused-clients", func(c *processes) {
		c.requireRefusedClient(current)
		c.stopAll()
		c.startAll(current)
		c.await("progress of the current nodes", c.load.progress)
		c.requireRefusedClient(release6)
	})

	// The operator overlooks the rule, and upgrades one node at a time.
	run("refused-nodes", func(c *processes) {
		c.stop(1, graceful)
		c.start(1, current)
		c.awaitRefusals()
		c.requireServiceWithout(1)

		c.stop(2, graceful)
		c.start(2, current)
		c.awaitRefusals()
		c.requireServiceWithout(3)

		c.stop(3, kill) // alone, it cannot finish a command in flight
		c.start(3, current)
	})
}

// stopAll pauses the clients meanwhile, because the last node has no majority to finish
// their commands, and would exit with an error.
func (c *processes) stopAll() {
	c.load.rounds.Lock()
	defer c.load.rounds.Unlock()
	for _, id := range c.peers.IDs() {
		c.stop(id, graceful)
	}
}

// findWaysToUpgrade returns an error unless one line of the text has both ways.
func findWaysToUpgrade(text string) error {
	for line := range strings.Lines(text) {
		if strings.Contains(line, waysToUpgrade[0]) && strings.Contains(line, waysToUpgrade[1]) {
			return nil
		}
	}
	return fmt.Errorf("no line has %q: %s", waysToUpgrade, text)
}

// requireRefusedClient starts a client, which must exit with the refusal.
func (c *processes) requireRefusedClient(p program) {
	_, client := c.startClient(p)
	c.await("the refusal of a client of "+p.version, func(context.Context) error { return findWaysToUpgrade(client.output()) })
	require.Error(c, client.cmd.Wait())
}

// awaitRefusals waits until the nodes of both builds report the refusal as a problem.
func (c *processes) awaitRefusals() {
	for id := range c.running {
		c.await(fmt.Sprint("the refusal at node ", id), func(context.Context) error {
			return findWaysToUpgrade(c.call(c.endpoint(id), "/problems", ""))
		})
	}
}

// requireServiceWithout requires that the other two nodes serve, and that the refused
// one, which runs, does not.
func (c *processes) requireServiceWithout(refused machine.NodeID) {
	c.await("progress of the other nodes", func(ctx context.Context) error {
		return c.load.progressOf(ctx, func(client loadClient) bool { return client.node != refused })
	})
	ctx, cancel := context.WithTimeout(c.Context(), time.Second)
	defer cancel()
	_, err := c.endpoint(refused).post(ctx, "/read", "")
	require.Error(c, err, "node %d has served a linearizable read", refused)
}

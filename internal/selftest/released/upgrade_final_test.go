//go:build extended

package released

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// finalize ends the upgrade of a cluster whose nodes all run the checkout.
func (c *processes) finalize() {
	c.await("the finalization", func(ctx context.Context) error {
		return replicated.Finalize(ctx, c.peers[1], c.clientConfig())
	})
	if c.load != nil {
		c.await("progress after the finalization", c.load.progress)
	}
}

// send has a node send one of the program's sampleEvents, and returns its result or error.
func (c *processes) send(at machine.NodeID, event string) string {
	c.call(c.endpoint(at), "/state", "") // so that the node is ready, and sends the event only once
	return c.call(c.endpoint(at), "/send", event)
}

// requireOneState has each node take a snapshot, and returns the state that all of them have.
// The last entry must be a command, since that of a new leader has no result to compare.
func (c *processes) requireOneState() string {
	state := c.call(c.endpoint(1), "/state", "")
	for id := range c.running {
		c.awaitResponse(c.endpoint(id), "/state", "", state)
		c.call(c.endpoint(id), "/compact", "")
		c.await("the comparison of all results, and a snapshot", func(context.Context) error {
			if s := c.status(id); s.Compared < s.Applied || s.Snapshot == 0 {
				return fmt.Errorf("node %d has compared %d of %d, and has a snapshot at %d", id, s.Compared, s.Applied, s.Snapshot)
			}
			return nil
		})
	}
	c.awaitNoProblems()
	return state
}

// upgradeValues sends values that release 7 changes: in a mixed cluster, across a rollback,
// and after the finalization.
func upgradeValues(t *testing.T, old, current program) {
	c := newProcesses(t, 4)
	all := maps.Clone(c.peers)
	delete(c.peers, 4)
	c.args = func(id machine.NodeID) []string {
		return []string{"values", "--http", c.endpoints[id], fmt.Sprint("--join=", id == 4)}
	}
	c.startAll(old)
	c.dial()
	restart := func(id machine.NodeID, with program) {
		c.stop(id, graceful)
		c.start(id, with)
	}
	// Each node leads in turn, since the leader computes the result that the caller gets.
	sendAll := func() {
		for _, id := range c.peers.IDs() {
			c.await("a leadership transfer", func(ctx context.Context) error { return c.client.Transfer(ctx, id) })
			require.Equal(t, `""`, c.send(id, "a time with an offset"))
			if c.running[id].version == old.version {
				require.Equal(t, `"caf\ufffd"`, c.send(id, "a binary result"))
				continue
			}
			require.Equal(t, `"caf\xc3"`, c.send(id, "a binary result"))
			require.Contains(t, c.send(id, "a binary command"), `run "tenet node finalize"`)
		}
		require.NotContains(t, c.requireOneState(), "caf")
	}

	sendAll()
	restart(1, current)
	sendAll()
	require.ErrorContains(t, replicated.Finalize(t.Context(), c.peers[1], c.clientConfig()), "node 2 runs release 7")
	require.ErrorContains(t, replicated.Finalize(t.Context(), c.peers[2], c.clientConfig()), "it runs release 7")
	restart(2, current)
	restart(3, current)
	sendAll()

	// The rollback reads the snapshots and the logs of the checkout.
	for _, p := range []program{old, current} {
		for _, id := range c.peers.IDs() {
			restart(id, p)
		}
		sendAll()
	}

	require.NotEmpty(t, c.status(1).FinalizationDue)
	c.finalize()
	require.Empty(t, c.status(3).FinalizationDue)
	require.Equal(t, `""`, c.send(2, "a binary command"))
	require.Equal(t, `""`, c.send(3, "a time with an offset"))
	require.Contains(t, c.requireOneState(), `"caf\xe9"`)

	restart(3, old)
	require.Error(t, c.running[3].cmd.Wait())
	require.Contains(t, c.running[3].output(), "there is no way back to release 7")
	c.start(3, current)
	require.Equal(t, `""`, c.send(3, "a binary command"))
	c.requireOneState()

	c.peers[4] = all[4]
	c.start(4, old)
	adding, cancel := context.WithCancel(t.Context())
	added := make(chan error)
	go func() { added <- c.client.Add(adding, replicated.Member{ID: 4, Address: all[4]}) }()
	c.await("the refusal of a peer", func(context.Context) error {
		for id := range machine.NodeID(3) {
			if strings.Contains(c.running[id+1].output(), "node 4 runs release 7") {
				return nil
			}
		}
		return fmt.Errorf("node 4 has logged %q", c.running[4].output())
	})
	cancel()
	require.Error(t, <-added)
}

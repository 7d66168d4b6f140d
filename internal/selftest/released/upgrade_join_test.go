//go:build extended

package released

import (
	"context"
	"fmt"
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// mixJoiners has an old leader add a current node, which then leads and adds an old one.
func mixJoiners(log string) func(t *testing.T, old, current program) {
	return func(t *testing.T, old, current program) {
		c := newProcesses(t, 3)
		all := maps.Clone(c.peers)
		c.peers = replicated.Peers{1: all[1]}
		c.args = func(id machine.NodeID) []string {
			return []string{"kv", "--log", log, "--http", c.endpoints[id], fmt.Sprint("--join=", id > 1)}
		}
		c.startAll(old)
		c.dial()

		for i, joiner := range []program{current, old} {
			id := machine.NodeID(i + 2)
			c.peers[id] = all[id]
			c.start(id, joiner)
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			require.NoError(t, c.client.Add(ctx, replicated.Member{ID: id, Address: all[id]}))
			require.NoError(t, c.client.Transfer(ctx, id), "only a voter can lead")
			cancel()
		}
		c.awaitNoProblems()
	}
}

package cluster

import (
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// slowPaced keeps minutes of virtual time cheap.
func slowPaced(c *Config) {
	c.Splits, c.Quiet = nil, true
	c.Eventual.Partitions, c.Eventual.Heartbeat = 8, 300*time.Millisecond
}

func (w *world) growToFive() {
	w.start(4)
	w.start(5)
	require.NoError(w.t, w.at(1).Change(within(w.t, time.Minute), members(1, 2, 3, 4, 5)...))
}

// awaitRing waits until some nodes are the ring, and have their partitions.
func (w *world) awaitRing(ids ...machine.NodeID) {
	w.t.Helper()
	for _, id := range ids {
		until(w.t, "the ring changes", func() bool {
			status, err := w.at(id).eventual.Status(w.t.Context())
			return err == nil && sameRing(status.Nodes, ringOf(members(ids...))) && status.Joining == 0
		})
	}
}

func (w *world) problems(id machine.NodeID) string {
	return strings.Join(w.at(id).Health(w.t.Context()).Problems, "\n")
}

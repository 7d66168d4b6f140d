package cluster

import (
	"fmt"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// regionOf puts the nodes 1 and 4 into one region, 2 and 5 into another, and so on.
func regionOf(id machine.NodeID) string { return fmt.Sprint("region", id%3) }

// ringByRegion reports whether the ring of node 1 has the regions of so many nodes,
// and all of them have their partitions.
func (w *world) ringByRegion(nodes int) bool {
	status, err := w.at(1).eventual.Status(w.t.Context())
	require.NoError(w.t, err)
	return len(status.Nodes) == nodes && !slices.ContainsFunc(status.Nodes, func(n ring.Node) bool {
		own, err := w.at(n.ID).eventual.Status(w.t.Context())
		return err != nil || own.Version != status.Version || own.Joining > 0 || n.Zone != regionOf(n.ID)
	})
}

package group

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group/internal/format"
)

// The other nodes ignore such a batch, so it would use its client's quota for good.
func TestASnapshotRemovesTheBatchesThatItCovers(t *testing.T) {
	p, s := pool{entries: map[format.Signed]*pooled{}, used: make([]int, 1)}, make(sessions, 1)
	p.add(&format.Batch{ID: format.ID{Seq: 1}, Signed: "executed"})
	p.add(&format.Batch{ID: format.ID{Seq: 2}, Signed: "waiting"})
	s.record(format.ID{Seq: 1}, "result")
	p.skip(s)
	require.Equal(t, []format.Signed{"waiting"}, slices.Collect(maps.Keys(p.entries)))
	require.Equal(t, []int{minBatchBytes}, p.used)
}

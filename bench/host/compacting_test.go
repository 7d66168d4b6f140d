package bench

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// counting is a cluster that records after how many commands it takes snapshots.
type counting struct {
	cluster
	commands  int
	snapshots []int
}

func (c *counting) Do(context.Context, string) (string, error) {
	c.commands++
	return "", nil
}

func (c *counting) SnapshotAll(context.Context) error {
	c.snapshots = append(c.snapshots, c.commands)
	return nil
}

func TestThePeersSnapshotsFollowTheSizeOfTheState(t *testing.T) {
	nodes := &counting{}
	c := newCompacting(nodes, nodes)
	mebibyte := strings.Repeat("v", 1<<20)
	for range 400 {
		_, err := c.Do(t.Context(), mebibyte)
		require.NoError(t, err)
		require.NoError(t, c.wait())
	}
	require.Equal(t, []int{16, 80, 160, 320}, nodes.snapshots)
}

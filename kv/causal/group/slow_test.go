package group_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/machine"
)

// Each value takes as long to send as 20 rounds of digests.
func TestCopiesOfALargeWriteDoNotBlockASlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, all := newCluster(t, group.Config{}), []machine.NodeID{1, 2, 3}
		for _, from := range all {
			for _, to := range all {
				c.network.Slow(name(from), name(to), 100_000)
			}
		}
		ctx := c.session()
		for _, id := range all {
			c.put(ctx, id, name(id), strings.Repeat("v", 400_000))
		}
		require.NoError(t, c.nodes[3].HandOver(ctx, nil, all))
	})
}

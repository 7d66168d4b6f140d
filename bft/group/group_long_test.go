//go:build extended

package group_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/bft/group/internal/hook"
	"github.com/tenet-go/tenet/host/transport"
)

// drip is the network of a node that sends each chunk just within its timeout.
type drip struct {
	transport.Network
	mu      sync.Mutex
	offsets []uint64
}

func (d *drip) Hooks(*format.Keys) hook.Set {
	return hook.Set{Tell: func(m *format.Message) {
		if m.Kind == format.Chunk && m.Data != "" {
			d.mu.Lock()
			d.offsets = append(d.offsets, m.Offset)
			d.mu.Unlock()
			time.Sleep(300 * time.Millisecond)
		}
	}}
}

func TestAFaultyPeerCannotKeepANodeBehind(t *testing.T) {
	c, slow := newCluster(t, 0, 8, 1, 2), &drip{Network: transport.TCP}
	c.faulty = slow
	c.start(4)
	count := c.truncate(c.client())
	c.start(3)
	c.awaitCount(3, count)
	slow.mu.Lock()
	first := slow.offsets[:min(len(slow.offsets), 3)]
	slow.mu.Unlock()
	require.NotEqual(t, []uint64{0, 256 << 10, 512 << 10}, first, "node 3 has waited for all chunks of the slow peer")

	c.await("node 3 needs its snapshot", func() bool { return c.nodes[3].Status().Truncated > 0 })
	c.stop(3)
	require.NoError(t, os.Remove(filepath.Join(c.dir, "3", "snapshots", "certified")))
	c.start(3)
	group.AnnounceDiscarded(c.nodes[3], grouptest.Key("node", 1), grouptest.Key("node", 2))
	c.awaitCount(3, count)
}

func TestLimitsOfCalls(t *testing.T) {
	c := newCluster(t, 0, 0)
	c.timeout = time.Second // on a slow machine, most views would time out
	for id := 1; id <= 4; id++ {
		c.start(id)
	}
	client := c.client()
	var all sync.WaitGroup
	for range 4 { // their results do not fit in one response
		all.Go(func() {
			result, err := client.Do(c.ctx, "600000")
			assert.Len(t, result, 600_001, err)
		})
	}
	all.Wait()
	_, err := client.Do(c.ctx, strconv.Itoa(group.MaxResult))
	require.ErrorIs(t, err, group.ErrUnknown)
	_, err = client.Do(c.ctx, strings.Repeat("x", group.MaxCommand+1))
	require.ErrorIs(t, err, group.ErrNotApplied)
	result, err := client.Do(c.ctx, strings.Repeat("x", group.MaxCommand))
	require.NoError(t, err)
	require.Equal(t, "6", result)

	for range 16 {
		other := c.client()
		c.expect(6, other.Query)
		require.NoError(t, other.Close())
	}
	_, err = client.Do(c.ctx, "")
	require.ErrorIs(t, err, group.ErrExpired)
	require.ErrorIs(t, err, group.ErrUnknown)
	c.expect(7, client.Do)
	require.NoError(t, client.Close())
	_, err = client.Do(c.ctx, "")
	require.ErrorIs(t, err, group.ErrClosed)
	require.ErrorIs(t, err, group.ErrNotApplied)
}

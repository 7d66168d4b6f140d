package group_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

func TestNodesWorkWhileTheyAreCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, ctx := newCluster(t, group.Config{}), t.Context()
		c.network.Isolate(name(3))
		c.put(ctx, 1, "k", "first")
		c.put(ctx, 1, "k", "one")
		c.put(ctx, 3, "k", "three")
		c.has(ctx, 3, "k", "three")
		c.crash(3)
		c.start(3)
		c.has(ctx, 3, "k", "three")
		c.network.Rejoin(name(3))
		time.Sleep(20 * time.Second)
		c.has(ctx, 1, "k", "three", "one")
		c.has(ctx, 2, "k", "three", "one")
		both := c.has(ctx, 3, "k", "three", "one")

		session := c.session()
		require.NoError(t, c.nodes[2].Write(session, kv.Write{Key: "k", Value: "merged", Context: both}))
		require.NoError(t, c.nodes[1].Write(session, kv.Write{Key: "k", Value: "beside"}))
		c.has(session, 3, "k", "merged", "beside")
		require.NoError(t, c.nodes[3].Write(session, kv.Write{Key: "k", Delete: true, Blind: true}))
		require.Empty(t, c.has(session, 1, "k"))
		keys, err := c.nodes[2].Keys(session, "")
		require.NoError(t, err)
		require.Empty(t, keys)
	})
}

func TestASessionWaitsForWhatItHasSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		c.network.Isolate(name(3))
		writer, reader := c.session(), c.session()
		c.put(writer, 1, "k", "v")
		seen := c.has(reader, 1, "k", "v")
		c.has(t.Context(), 3, "k")

		for _, try := range []struct {
			ctx context.Context
			do  func(context.Context) error
		}{
			{writer, func(ctx context.Context) error { _, err := c.nodes[3].Read(ctx, "k"); return err }},
			{reader, func(ctx context.Context) error { _, err := c.nodes[3].Keys(ctx, "k"); return err }},
			{writer, func(ctx context.Context) error { return c.nodes[3].Write(ctx, kv.Write{Key: "other"}) }},
			{reader, func(ctx context.Context) error { return c.nodes[3].Write(ctx, kv.Write{Key: "other"}) }},
			{t.Context(), func(ctx context.Context) error { return c.nodes[3].Write(ctx, kv.Write{Key: "k", Context: seen}) }},
		} {
			ctx, cancel := context.WithTimeout(try.ctx, time.Second)
			err := try.do(ctx)
			cancel()
			for _, is := range []error{causal.ErrBehind, rsm.ErrNotApplied, context.DeadlineExceeded} {
				require.ErrorIs(t, err, is)
			}
			require.ErrorContains(t, err, "at node 3")
			require.ErrorContains(t, err, "has seen write 1 of node 1, but this node has only 0")
		}
		time.AfterFunc(time.Second, func() { c.network.Rejoin(name(3)) })
		c.has(writer, 3, "k", "v")
		c.has(reader, 3, "other")
	})
}

func TestAForgedTokenHarmsOnlyItsSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		for _, dot := range []clock.Dot{{Node: 1, Count: clock.MaxCount}, {Node: 2, Count: 7}, {Node: 1 << 40, Count: 1}} {
			var forged clock.Vector
			forged.Learn(dot)
			ctx := c.session()
			kv.SessionOf(ctx).See(forged)
			var waiting sync.WaitGroup
			waiting.Go(func() {
				assert.ErrorIs(t, c.nodes[1].Write(ctx, kv.Write{Key: "k", Value: "forged", Blind: true}), causal.ErrBehind)
			})
			honest := c.session()
			c.put(honest, 1, "k", "v")
			c.has(honest, 2, "k", "v")
			waiting.Wait()
		}
		ctx := c.session()
		c.has(ctx, 3, "k", "v")
		require.Equal(t, "{1:3}", kv.SessionOf(ctx).Seen().String())
	})
}

func TestBadWritesAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, ctx := newCluster(t, group.Config{}), t.Context()
		c.put(ctx, 1, "a", "1")
		c.put(ctx, 1, "b", "2")
		ended, cancel := context.WithCancel(ctx)
		cancel()
		for _, try := range []struct {
			ctx   context.Context
			write kv.Write
			want  error
		}{
			{ctx, kv.Write{Key: "a", Context: c.has(ctx, 1, "b", "2")}, group.ErrContext},
			{ctx, kv.Write{Key: "a", Context: "?"}, group.ErrContext},
			{ctx, kv.Write{Key: "a", Context: "AA"}, group.ErrContext},
			{ctx, kv.Write{Key: "a", Value: strings.Repeat("v", causal.MaxValue+1)}, causal.ErrTooLarge},
			{ctx, kv.Write{Key: strings.Repeat("k", causal.MaxKey+1)}, causal.ErrTooLarge},
			{ended, kv.Write{Key: "a"}, context.Canceled},
		} {
			err := c.nodes[1].Write(try.ctx, try.write)
			require.ErrorIs(t, err, try.want)
			require.ErrorIs(t, err, rsm.ErrNotApplied)
			require.Less(t, len(err.Error()), 300)
		}
		c.has(ctx, 1, "a", "1")

		_, err := group.Start(c.hosts[1], group.Config{})
		require.ErrorIs(t, err, host.ErrRunning)
		_, err = group.Start(c.hosts[1], group.Config{ID: 1, LogBytes: -1})
		require.ErrorContains(t, err, "LogBytes is -1")
	})
}

func TestNothingIsShownBeforeItIsDurable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		c.put(t.Context(), 1, "k", "old")
		c.disks[1].Stall("*")
		require.ErrorIs(t, c.nodes[1].Write(c.session(), kv.Write{Key: "k", Value: "new", Blind: true}), rsm.ErrUnknown)
		c.has(t.Context(), 1, "k", "old") // it does not wait for the disk
		c.has(t.Context(), 2, "k", "old")
		c.disks[1].Resume()
		time.Sleep(time.Second)
		c.has(t.Context(), 2, "k", "new")
	})
}

func TestClosingEndsWhatWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		c.network.Isolate(name(3))
		ctx := c.session()
		c.put(ctx, 1, "k", "v")
		time.AfterFunc(time.Second, c.nodes[3].Close)
		_, err := c.nodes[3].Read(ctx, "k")
		require.ErrorIs(t, err, host.ErrClosed)
		err = c.nodes[3].Write(t.Context(), kv.Write{Key: "k"})
		require.ErrorIs(t, err, host.ErrClosed)
		require.ErrorIs(t, err, rsm.ErrNotApplied)
	})
}

// TestADeadNodeCostsNoDisk: the others write 2 MB, and keep little. The node then
// comes back to an image, in which values that it still has are deleted.
func TestADeadNodeCostsNoDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{LogBytes: 8 << 10, MessageBytes: 4 << 10})
		ctx := c.session()
		c.put(ctx, 3, "deleted", "v")
		c.has(ctx, 1, "deleted", "v")
		c.crash(3)
		require.NoError(t, c.nodes[2].Write(ctx, kv.Write{Key: "deleted", Delete: true, Blind: true}))
		value := strings.Repeat("v", 2000)
		for i := range 1000 {
			c.put(ctx, 1, fmt.Sprint("k", i%10), value+strconv.Itoa(i))
		}
		synctest.Wait()
		require.Less(t, c.disks[1].Used(), int64(600<<10))
		c.crash(1)
		c.start(1)
		c.has(ctx, 1, "k0", value+"990")
		c.start(3)
		c.has(ctx, 3, "k9", value+"999")
		c.has(ctx, 3, "deleted")
	})
}

func TestANodeTakesThePlaceOfAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{LogBytes: 1})
		ctx := c.session()
		c.put(ctx, 3, "a", "of 3")
		c.has(ctx, 1, "a", "of 3")
		c.crash(3)
		c.start(4)
		c.has(ctx, 4, "a", "of 3")
		c.put(ctx, 4, "b", "of 4")
		for _, id := range []machine.NodeID{1, 2, 4} {
			require.NoError(t, c.nodes[id].SetPeers(ctx, addresses(1, 2, 4)))
		}
		c.has(ctx, 2, "b", "of 4")
		c.put(ctx, 2, "c", "of 2")
		c.has(ctx, 4, "c", "of 2")
	})
}

func TestAHandOverWaitsForAllButTheDead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		handOver := func(limit time.Duration) error {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			return c.nodes[1].HandOver(ctx, []machine.NodeID{3}, []machine.NodeID{1, 2})
		}
		require.NoError(t, handOver(time.Second))

		c.network.Isolate(name(3))
		c.put(t.Context(), 3, "a", "of 3")
		require.ErrorContains(t, handOver(2*time.Second), "the nodes [3] are behind, partitioned or down")
		c.crash(3) // so that nothing is pushed again
		c.network.Rejoin(name(3))
		c.start(3)
		require.NoError(t, handOver(time.Minute))
		c.crash(3)
		c.has(t.Context(), 1, "a", "of 3")
		c.has(t.Context(), 2, "a", "of 3")
		require.NoError(t, handOver(6*time.Second), "node 3 is dead")

		c.disks[2].Stall("*")
		c.put(t.Context(), 1, "b", "of 1")
		err := handOver(time.Minute)
		c.disks[2].Resume()
		require.ErrorContains(t, err, "the nodes [2] are behind", "it has the write, but not on its disk")
		require.ErrorIs(t, err, context.DeadlineExceeded)
	})
}

func TestANodeThatHasLostWritesHalts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		ctx := c.session()
		c.put(ctx, 1, "k", "v")
		c.has(ctx, 2, "k", "v")

		// The folder is the same, but the records are those of an earlier time.
		require.NoError(t, c.hosts[1].Close())
		h, err := host.Open(host.Config{Offline: true, Folder: c.disks[1].Folder(), SegmentBytes: 64 << 10})
		require.NoError(t, err)
		p, err := causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1}})
		require.NoError(t, err)
		g, err := h.Recover(host.GroupConfig{Protocol: p, Codec: causal.Codec{}})
		require.NoError(t, err)
		g.Rewrite(p.Empty(1).(machine.Summarized).Records())
		require.NoError(t, h.Close())

		c.start(1)
		_, err = c.nodes[1].Read(ctx, "k")
		require.ErrorIs(t, err, causal.ErrLost)
		require.ErrorIs(t, c.nodes[1].Write(t.Context(), kv.Write{Key: "k"}), causal.ErrLost)
	})
}

func TestNothingIsPushedToASilentPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		c.nodes[3].Close() // its host keeps the connections
		time.Sleep(10 * time.Second)
		before := c.hosts[1].Peers()
		for range 100 {
			c.put(t.Context(), 1, "k", "v")
		}
		synctest.Wait()
		after := c.hosts[1].Peers()
		require.GreaterOrEqual(t, after[2].Sent-before[2].Sent, uint64(100))
		require.Less(t, after[3].Sent-before[3].Sent, uint64(10))
	})
}

func TestManyClientsMoveBetweenNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, group.Config{})
		c.network.Delay(name(1), name(3), 20*time.Millisecond, 30*time.Millisecond)
		var clients sync.WaitGroup
		for client := range 20 {
			ctx, key := c.session(), fmt.Sprint("k", client)
			clients.Go(func() {
				for i := range 30 {
					value := strconv.Itoa(i)
					written := c.nodes[machine.NodeID(1+(client+i)%3)].Write(ctx, kv.Write{Key: key, Value: value, Blind: true})
					found, err := c.nodes[machine.NodeID(1+i%3)].Read(ctx, key)
					if assert.NoError(t, errors.Join(written, err)) {
						assert.Equal(t, []string{value}, found.Values)
					}
				}
			})
		}
		clients.Wait()
	})
}

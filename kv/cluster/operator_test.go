//go:build extended

package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// limitLinks sets the rate of all links between nodes. Zero removes the limit.
func (w *world) limitLinks(bytesPerSecond int) {
	for from := range w.disks {
		for to := range w.disks {
			if from != to {
				w.net.Slow(name(from), name(to), bytesPerSecond)
			}
		}
	}
}

func (w *world) growToFour() {
	w.start(4)
	require.NoError(w.t, w.at(1).Change(within(w.t, time.Minute), members(1, 2, 3, 4)...))
	w.settle(1, 2, 3, 4)
}

func TestAllNodesRestartAtNewAddresses(t *testing.T) {
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		w.growToFour()
		w.moveShard("k", 1, 2, 3)
		putText(t, w.at(4), "k", "v")

		moved := replicated.Peers{}
		for id := machine.NodeID(1); id <= 4; id++ {
			w.crash(id)
			moved[id] = name(id) + ":7001"
		}
		w.change = func(c *Config) {
			placedWithFewPartitions(c)
			c.Peers = moved
		}
		for id := machine.NodeID(1); id <= 4; id++ {
			w.start(id)
		}

		requireServed(t, getOf(w.at(4), "k")) // it has no replica
		c, err := Dial(within(t, time.Minute), []string{moved[1]}, replicated.ClientConfig{Network: w.net.Host("client")})
		require.NoError(t, err)
		defer func() { require.NoError(t, c.Close(t.Context())) }()
		requireServed(t, putOf(c, "k"))
	})
}

// A value that the store has accepted over a link must be able to move over it.
func TestANodeWithALargeValueIsRemovedOverSlowLinks(t *testing.T) {
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		w.growToFour()
		w.moveShard("k", 1, 2, 4)
		w.limitLinks(312_500) // the value needs 10 s on a link
		putText(t, w.at(1), "large", strings.Repeat("x", 3<<20))
		putText(t, w.at(1), "k", "v")

		require.NoError(t, w.at(1).Change(within(t, 2*time.Minute), members(1, 2, 3)...))
		requireServed(t, getOf(w.at(1), "k"))
	})
}

// The retired shard has lost its majority, but each key has all its replicas.
func TestNodesThatStopSoonAfterTheirShardHasMovedAreRemoved(t *testing.T) {
	configure := func(c *Config) {
		placedWithFewPartitions(c)
		c.Eventual.Replicas = 3
		c.Eventual.Nodes = []ring.Node{{ID: 1}, {ID: 2}, {ID: 3}}
		c.Peers = replicated.Peers{1: address(1), 2: address(2), 3: address(3), 4: address(4), 5: address(5)}
		c.Join = false
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		w.start(4)
		w.start(5)
		w.settle(1, 2, 3, 4, 5)
		w.moveShard("a", 3, 4, 5)
		putText(t, w.at(1), "a", "v")
		w.settle(1, 2, 3, 4, 5)

		w.moveShard("a", 1, 2, 3)
		time.Sleep(5 * time.Second) // virtual
		w.crash(4)
		w.crash(5)
		putText(t, w.at(1), "a", "w")
		require.NoError(t, w.at(1).Change(within(t, 3*time.Minute), members(1, 2, 3)...))
	})
}

// They die while they receive their eventual keys. The old nodes have never failed.
func TestAnAdditionIsUndoneAfterTheNewNodesHaveDied(t *testing.T) {
	const keys = 100
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		s := w.at(1)
		for i := range keys {
			putText(t, s, fmt.Sprint(i), strings.Repeat("x", 16<<10), kv.Eventual)
		}
		w.start(4)
		w.start(5)
		w.limitLinks(100_000)
		require.Error(t, s.Change(within(t, 4*time.Second), members(1, 2, 3, 4, 5)...))
		w.crash(4)
		w.crash(5)
		w.limitLinks(0)

		require.NoError(t, s.Change(within(t, 2*time.Minute), members(1, 2, 3)...))
		all, _, err := kv.In[string](s, "", kv.Eventual).All(within(t, time.Minute))
		require.NoError(t, err)
		listed := len(all) // Len would print all values if it failed
		require.Equal(t, keys, listed)
	})
}

// Two operators call two nodes. One may be refused, but the members must stay changeable.
func TestARemovalAndNewZonesAtOnce(t *testing.T) {
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		w.growToFour()
		zoned := members(1, 2, 3, 4)
		for i := range zoned {
			zoned[i].Zone = fmt.Sprint("zone", i%3)
		}
		// With equal delays, the calls at two followers proceed in step.
		for from := range w.disks {
			for to := range w.disks {
				w.net.Delay(name(from), name(to), 5*time.Millisecond, 5*time.Millisecond)
			}
		}
		leader, _ := w.at(1).Shards().Nodes()[0].Leader()
		followers := slices.DeleteFunc([]machine.NodeID{1, 2, 3}, func(id machine.NodeID) bool { return id == leader })
		first, second := w.client(nil, followers[0]), w.client(nil, followers[1])

		ctx := within(t, time.Minute)
		removal := make(chan error)
		go func() { removal <- first.Change(ctx, members(1, 2, 3)...) }()
		zonesErr := second.Change(ctx, zoned...)
		removalErr := <-removal
		require.True(t, removalErr == nil || zonesErr == nil, "both fail: %v; %v", removalErr, zonesErr)
		require.NoError(t, first.Change(within(t, time.Minute), members(1, 2, 3)...))
	})
}

// restoreAll replaces the first nodes with those of a restored store.
func (w *world) restoreAll(backup []byte) {
	var configs []Config
	for id := machine.NodeID(1); id <= firstNodes; id++ {
		w.crash(id)
		delete(w.disks, id)
		config := w.config(id)
		_, err := Restore(config, bytes.NewReader(backup))
		require.NoError(w.t, err)
		configs = append(configs, config)
	}

	// Each start waits until the keys are loaded, which needs the other nodes.
	ctx := within(w.t, 3*time.Minute)
	stores := make([]*Store, len(configs))
	errs := make([]error, len(configs))
	var starting sync.WaitGroup
	for i, config := range configs {
		starting.Go(func() { stores[i], errs[i] = Start(ctx, config) })
	}
	starting.Wait()
	require.NoError(w.t, errors.Join(errs...))
	for i, config := range configs {
		w.nodes[config.ID] = stores[i]
	}
}

// The client may follow the new store, or fail. It must not wait in silence.
func TestStrongCallsAndWatchesOfAClientNoticeARestore(t *testing.T) {
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		c := w.client(nil, 1, 2, 3)
		putText(t, c, "k", "old")
		// The split gives the client a later map than the restored store will have.
		require.NoError(t, c.Split(within(t, time.Minute), "m"))
		w.settle(1, 2, 3)
		var backup bytes.Buffer
		_, err := c.Backup(within(t, time.Minute), &backup)
		require.NoError(t, err)

		yielded := make(chan struct{})
		go func() {
			for range kv.In[string](c, "k").Watch(t.Context(), 0) { //nolint:errcheck // an event or an error ends the wait
				close(yielded)
				return
			}
		}()
		time.Sleep(time.Second) // virtual
		hasYielded := func() bool {
			select {
			case <-yielded:
				return true
			default:
				return false
			}
		}
		require.False(t, hasYielded())

		w.restoreAll(backup.Bytes())
		putText(t, w.at(1), "k", "new")
		require.NotErrorIs(t, getOf(c, "k")(within(t, time.Minute)), context.DeadlineExceeded)
		time.Sleep(10 * time.Second)
		require.True(t, hasYielded(), "the watch has neither the change nor an error")
	})
}

//go:build extended

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// These tests follow the advice that the command line gives about a running kv/cluster.
// They belong to the table in internal/selftest/remedies, whose network it cannot reach.

func TestTheRemedyForSeveralDeadNodes(t *testing.T) {
	sample.Deep(t) // it waits for the dead nodes in real time
	t.Run("followed", func(t *testing.T) {
		s := newStoreSite(t, 5, 0)
		s.stop(4, 5)
		require.Contains(t, s.refused("remove", "--timeout", "3s", "4"), "remove or replace them together")
		s.node("remove", "4,5")
		s.checkArrival()
	})
	t.Run("harmless", func(t *testing.T) {
		s := newStoreSite(t, 5, 0)
		s.stop(4)
		s.node("remove", "4")
		s.checkArrival()
	})
}

// checkArrival makes the harmless change: one of a store without learners.
func TestTheRemedyForAStoreWithALearner(t *testing.T) {
	sample.Deep(t)
	for _, remedy := range []string{"add", "remove"} {
		t.Run(remedy, func(t *testing.T) {
			s := newStoreSite(t, 4, 0)
			s.start(5)
			learner := replicated.Member{ID: 5, Address: s.addresses[5], Kind: replicated.Learner}
			require.NoError(t, firstShard(s.running[1]).Add(t.Context(), learner))
			require.Contains(t, s.refused("remove", "4"), "add or remove them first")
			s.node(remedy, map[string]string{"add": "5=" + s.addresses[5], "remove": "5"}[remedy])
			s.node("remove", "4")
			s.stop(4)
			if remedy == "remove" {
				s.stop(5)
			}
			s.checkArrival()
		})
	}
}

// A named node in this state advises "tenet node add": see kv/eventual/group.
func TestAddCompletesARemovalFromTheFirstShard(t *testing.T) {
	sample.Deep(t)
	s := newStoreSite(t, 4, 0)
	require.NoError(t, firstShard(s.running[1]).Remove(t.Context(), 4))
	s.stop(4)
	require.Contains(t, s.refused("remove", "4"), "node 4 is not a member")
	s.node("add", "2="+s.addresses[2])
	s.checkArrival()
}

func TestTheRemediesForAStoreWithoutAMajority(t *testing.T) {
	sample.Deep(t)
	advice := []string{"restart the others, or restore a backup", "restart its voters, or restore a backup"}
	loseMajority := func(s *storeSite) {
		s.stop(2, 3)
		require.EventuallyWithT(s.t, func(c *assert.CollectT) {
			status := s.status()
			assert.Contains(c, status, advice[0])
			assert.Contains(c, status, advice[1])
		}, storeWait, 100*time.Millisecond)
	}
	t.Run("restart", func(t *testing.T) {
		s := newStoreSite(t, 3, 3)
		loseMajority(s)
		s.start(2, 3)
		s.checkArrival()
	})
	t.Run("restore", func(t *testing.T) {
		s := newStoreSite(t, 3, 3)
		backup := filepath.Join(t.TempDir(), "backup")
		s.node("backup", "-o", backup)
		loseMajority(s)
		s.stop(1)
		for id := machine.NodeID(1); id <= 3; id++ {
			require.NoError(t, os.RemoveAll(s.dir(id)))
			do(t, "node", "restore", "--id", fmt.Sprint(id), "--peers", s.founders.String(), "--dir", s.dir(id), backup)
		}
		s.start(1, 2, 3)
		s.checkArrival()
	})
	t.Run("harmless", func(t *testing.T) {
		s := newStoreSite(t, 3, 3)
		s.stop(3)
		// Until an election has ended, the map has no leader indeed.
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			status := s.status()
			assert.Contains(c, status, "map version")
			assert.NotContains(c, status, "restore a backup")
		}, storeWait, 100*time.Millisecond)
		s.start(3)
		s.checkArrival()
	})
}

// storeWait bounds each call and wait, on a loaded machine.
const storeWait = 3 * time.Minute

// A storeSite is the machines of a store. Node 1 serves the commands.
type storeSite struct {
	t         *testing.T
	top       string
	factor    int
	addresses replicated.Peers
	founders  replicated.Peers
	running   map[machine.NodeID]*cluster.Store
	// acknowledged has the keys that were written, with each consistency of storeLevels.
	acknowledged []string
}

// lastStoreNode is the node that checkArrival adds.
const lastStoreNode = 6

var storeLevels = []kv.Consistency{kv.Strong, kv.Eventual}

// newStoreSite returns a store that has acknowledged a write.
func newStoreSite(t *testing.T, size, factor int) *storeSite {
	s := &storeSite{
		t: t, top: t.TempDir(), factor: factor,
		addresses: replicated.Peers{}, founders: replicated.Peers{}, running: map[machine.NodeID]*cluster.Store{},
	}
	addresses, err := loopback.Addresses(lastStoreNode)
	require.NoError(t, err)
	for i, address := range addresses {
		id := machine.NodeID(i + 1)
		s.addresses[id] = address
		if i < size {
			s.founders[id] = address
		}
	}
	s.start(s.founders.IDs()...)
	s.write(1)
	if factor > 0 {
		s.node("split", "m") // until then, the store has no map
	}
	s.checkHealth()
	return s
}

func (s *storeSite) dir(id machine.NodeID) string { return filepath.Join(s.top, fmt.Sprint(id)) }

func (s *storeSite) ctx() context.Context {
	ctx, cancel := context.WithTimeout(s.t.Context(), storeWait)
	s.t.Cleanup(cancel)
	return ctx
}

// start starts nodes at once, because the first start after a restore waits for a quorum.
func (s *storeSite) start(ids ...machine.NodeID) {
	ctx := s.ctx()
	stores, errs := make([]*cluster.Store, len(ids)), make([]error, len(ids))
	var starts sync.WaitGroup
	for i, id := range ids {
		peers := maps.Clone(s.founders)
		peers[id] = s.addresses[id]
		c := cluster.Config{ReplicationFactor: s.factor, Config: replicated.Config{
			ID: id, Dir: s.dir(id), Peers: peers, Join: s.founders[id] == "", SegmentBytes: 1 << 16, Logger: slog.New(slog.DiscardHandler),
		}}
		c.Eventual.Partitions = 1
		starts.Go(func() { stores[i], errs[i] = cluster.Start(ctx, c) })
	}
	starts.Wait()
	for i, store := range stores {
		if errs[i] == nil {
			s.t.Cleanup(func() { _ = store.Close(s.t.Context()) }) // the context has ended
			s.running[ids[i]] = store
		}
	}
	require.NoError(s.t, errors.Join(errs...))
}

func (s *storeSite) stop(ids ...machine.NodeID) {
	for _, id := range ids {
		ctx, cancel := context.WithTimeout(s.t.Context(), 5*time.Second)
		_ = s.running[id].Close(ctx) // it may have been removed, or lack a quorum
		cancel()
		<-s.running[id].Done()
		delete(s.running, id)
	}
}

// node runs a subcommand of "tenet node" that must succeed.
func (s *storeSite) node(command string, args ...string) {
	s.t.Helper()
	do(s.t, slices.Concat([]string{"node", command, "--timeout", storeWait.String()}, args, []string{s.addresses[1]})...)
}

// refused runs one that must fail, and returns its error.
func (s *storeSite) refused(args ...string) string {
	code, _, errs := tenet(s.t, "", slices.Concat([]string{"node"}, args, []string{s.addresses[1]})...)
	require.NotEqual(s.t, exitHolds, code)
	return errs
}

func (s *storeSite) status() string {
	_, out, errs := tenet(s.t, "", "node", "status", s.addresses[1])
	return out + errs
}

func (s *storeSite) write(id machine.NodeID) {
	key := fmt.Sprint("key", len(s.acknowledged))
	for _, level := range storeLevels {
		// A call fails if it meets a restart. Writing the same value again is harmless.
		require.EventuallyWithT(s.t, func(c *assert.CollectT) {
			_, err := kv.In[int](s.running[id], "", level).Put(s.ctx(), key, 7)
			assert.NoError(c, err)
		}, storeWait, 100*time.Millisecond)
	}
	s.acknowledged = append(s.acknowledged, key)
}

// checkArrival is the end of every story. The store consists of the nodes that run.
func (s *storeSite) checkArrival() {
	s.write(1)
	// The steps below could complete a remedy that has left something undone.
	s.checkHealth()

	for _, id := range slices.Sorted(maps.Keys(s.running)) {
		s.stop(id)
		s.start(id)
		s.write(id)
	}
	s.start(lastStoreNode)
	s.node("add", fmt.Sprint(lastStoreNode, "=", s.addresses[lastStoreNode]))
	s.write(lastStoreNode)
	s.checkHealth()
}

// checkHealth waits until each node has the acknowledged writes, and reports no problem.
func (s *storeSite) checkHealth() {
	require.EventuallyWithT(s.t, func(c *assert.CollectT) {
		for id, store := range s.running {
			for _, level := range storeLevels {
				for _, key := range s.acknowledged {
					entry, err := kv.In[int](store, "", level).Get(s.ctx(), key)
					require.NoError(c, err, "node %d, %v %s", id, level, key)
					require.Equal(c, 7, entry.Value)
				}
			}
			require.Empty(c, store.Health(s.ctx()).Problems, "node %d", id)
			members, err := store.Members(s.ctx())
			require.NoError(c, err)
			require.Len(c, members, len(s.running))
		}
	}, storeWait, 200*time.Millisecond)
}

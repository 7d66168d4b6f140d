package raft_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

// batcher is a BatchingFSM that notes the types of its logs.
type batcher struct {
	fsm
	types journal[raft.LogType]
}

func (b *batcher) ApplyBatch(logs []*raft.Log) []any {
	var results []any
	for _, log := range logs {
		b.types.add(log.Type)
		results = append(results, log.Index)
	}
	return results
}

func TestBatchingFSMGetsCommandsAndConfigurations(t *testing.T) {
	runOnBoth(t, func(c *cluster) {
		s := c.plan("a")
		b := new(batcher)
		c.startWith(s, b)
		c.must(s.BootstrapCluster(configurationOf(s)))
		c.settle()
		var futures []raft.ApplyFuture
		for range 100 {
			futures = append(futures, s.Apply([]byte("x"), 0))
			s.Barrier(0)
		}
		for _, f := range futures {
			c.must(f)
			require.Equal(c, f.Index(), f.Response())
		}
		require.NoError(c, s.Restore(backup(1, "restored")))
		require.Equal(c, []raft.LogType{raft.LogConfiguration, raft.LogCommand}, slices.Compact(b.types.all()))
	})
}

func TestNothingNewToSnapshot(t *testing.T) {
	runOnBoth(t, func(c *cluster) {
		s := c.plan("a")
		c.startWith(s, new(raft.MockFSM))
		require.Same(c, raft.ErrNothingNewToSnapshot, c.wait(s.Snapshot()))
		c.must(s.BootstrapCluster(configurationOf(s)))
		require.Same(c, raft.ErrNothingNewToSnapshot, c.wait(c.settle().Snapshot()))
		c.write(s, "a")
		c.must(s.Snapshot())
		c.must(s.Snapshot())

		c.stop(s)
		c.startWith(s, new(raft.MockFSM))
		require.Same(c, raft.ErrNothingNewToSnapshot, c.wait(c.settle().Snapshot()))
	})
}

func TestNoSnapshotRestoreOnStart(t *testing.T) {
	runOnBoth(t, func(c *cluster) {
		c.configure = func(config *raft.Config) { config.NoSnapshotRestoreOnStart = true }
		s, _ := c.found(1)
		c.write(s, "a")
		c.must(s.Snapshot())
		c.write(s, "b")
		c.restart(s)
		require.EqualValues(c, 3, s.AppliedIndex())
		c.requireState(c.servers, "b")
		require.Zero(c, s.fsm.restores.Load())
	})
}

func TestGetConfigurationOfStoppedStores(t *testing.T) {
	run(t, func(c *cluster) {
		s, _ := c.found(1)
		c.join(s, "b")
		c.stop(c.servers...)
		configuration, err := raft.GetConfiguration(c.config(s), new(fsm), s.store, s.store, s.snapshots, s.transport)
		require.NoError(c, err)
		require.Equal(c, configurationOf(c.servers...), configuration)
	})
}

func TestReaderOfNotifyChMayCallTheServer(t *testing.T) {
	runOnBoth(t, func(c *cluster) {
		notified := make(chan bool)
		c.configure = func(config *raft.Config) { config.NotifyCh = notified }
		s := c.plan("a")
		c.start(s)
		c.must(s.BootstrapCluster(configurationOf(s)))
		require.True(c, <-notified)
		require.Equal(c, raft.Leader, s.State())
		c.must(s.Barrier(0))
	})
}

// Writers call all servers while leadership, snapshots and members change. Each
// error must mean what the comment of Apply says.
func TestResultsOfConcurrentCommands(t *testing.T) {
	run(t, func(c *cluster) {
		leader, _ := c.found(3)
		var applied, refused journal[string]
		var writers sync.WaitGroup
		defer writers.Wait()
		end := time.Now().Add(4 * settleTime)
		for _, s := range c.servers {
			writers.Go(func() {
				for i := 0; time.Now().Before(end); i++ {
					command := fmt.Sprint(s.ID, i)
					err := s.Apply([]byte(command), 0).Error()
					if err == nil {
						applied.add(command)
					} else if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) {
						refused.add(command)
					}
					// The disruptions below come at the same virtual times.
					time.Sleep(electionTimeout / 10)
				}
			})
		}
		time.Sleep(electionTimeout)
		c.must(leader.Snapshot())
		c.must(leader.LeadershipTransfer())
		c.join(c.settle(), "new")
		c.isolate(leader, true)
		cut := c.settle()
		c.isolate(leader, false)
		c.isolate(cut, true)
		pass(settleTime)
		c.isolate(cut, false)
		writers.Wait()

		state := c.settle().fsm.state()
		c.requireState(c.servers, state)
		counts := map[string]int{}
		for _, command := range strings.Fields(state) {
			counts[command]++
		}
		require.NotEmpty(c, applied.all())
		for _, command := range applied.all() {
			require.Equal(c, 1, counts[command], command)
		}
		require.NotEmpty(c, refused.all())
		for _, command := range refused.all() {
			require.Zero(c, counts[command], command)
		}
	})
}

package hashicorp_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// slow applies 50 commands a second.
type slow struct{ raft.MockFSM }

func (*slow) Apply(*raft.Log) any {
	time.Sleep(20 * time.Millisecond)
	return nil
}

// slowBatches takes the same time for a batch of any size.
type slowBatches struct{ raft.MockFSM }

func (*slowBatches) ApplyBatch(logs []*raft.Log) []any {
	time.Sleep(300 * time.Millisecond)
	return make([]any, len(logs))
}

// withLeader runs a test with a single server that has applied one command.
func withLeader(t *testing.T, fsm raft.FSM, shedLoad bool, test func(*testing.T, *hashicorp.Raft)) {
	synctest.Test(t, func(t *testing.T) {
		c := fixtureConfig("")
		c.Node.Folder, c.ShedLoad = disktest.New(1).Folder(), shedLoad
		r, err := hashicorp.NewRaft(c, fsm)
		require.NoError(t, err)
		defer func() { require.NoError(t, r.Shutdown().Error()) }()
		require.True(t, <-r.LeaderCh())
		require.NoError(t, r.Apply(nil, 0).Error()) // which measures the FSM
		test(t, r)
	})
}

// offer starts 500 calls a second for 6 s, and waits for them.
func offer(call func()) {
	var calls sync.WaitGroup
	for range 3000 {
		calls.Go(call)
		time.Sleep(2 * time.Millisecond)
	}
	calls.Wait()
}

func TestByDefaultOnlyAFullQueueBlocksOrFailsACall(t *testing.T) {
	withLeader(t, &slow{}, false, func(t *testing.T, r *hashicorp.Raft) {
		var calls sync.WaitGroup
		for range 1000 { // four times the FSM's capacity, for 5 s
			calls.Go(func() {
				begun := time.Now()
				f := r.Apply(nil, time.Second)
				assert.Zero(t, time.Since(begun))
				assert.NoError(t, f.Error())
			})
			time.Sleep(5 * time.Millisecond)
		}
		calls.Wait()

		r.Apply(nil, 0)
		synctest.Wait() // it is in flight
		for range 1024 {
			r.Apply(nil, 0)
		}
		require.Equal(t, raft.ErrEnqueueTimeout, r.Apply(nil, time.Millisecond).Error())
		require.NoError(t, r.Apply(nil, time.Second).Error())
	})
}

func TestAPipelineIsNotShed(t *testing.T) {
	withLeader(t, &slow{}, true, func(t *testing.T, r *hashicorp.Raft) {
		for range 500 {
			r.Apply(nil, 10*time.Millisecond)
		}
		require.NoError(t, r.Barrier(10*time.Millisecond).Error())
		require.EqualValues(t, 501, r.AppliedIndex())
	})
}

func TestAPoolOfWorkersIsNotShed(t *testing.T) {
	for _, timeout := range []time.Duration{0, 10 * time.Millisecond, 2 * time.Second} {
		withLeader(t, &slow{}, true, func(t *testing.T, r *hashicorp.Raft) {
			var workers sync.WaitGroup
			for range 500 {
				workers.Go(func() {
					for range 4 {
						assert.NoError(t, r.Apply(nil, timeout).Error())
					}
				})
			}
			workers.Wait()
		})
	}
}

func TestLoadThatBatchesAbsorbIsNotShed(t *testing.T) {
	withLeader(t, &slowBatches{}, true, func(t *testing.T, r *hashicorp.Raft) {
		offer(func() { r.Apply(nil, time.Second) })
		require.NoError(t, r.Barrier(0).Error())
		require.EqualValues(t, 3001, r.AppliedIndex())
	})
}

func TestAnOverloadIsShed(t *testing.T) {
	const timeout = 2 * time.Second
	withLeader(t, &slow{}, true, func(t *testing.T, r *hashicorp.Raft) {
		var applied, timely atomic.Uint64
		start := time.Now()
		offer(func() {
			begun := time.Now()
			if err := r.Apply(nil, timeout).Error(); err != nil {
				assert.Equal(t, raft.ErrEnqueueTimeout, err)
				assert.Equal(t, timeout, time.Since(begun))
			} else if applied.Add(1); time.Since(begun) < timeout {
				timely.Add(1)
			}
		})
		require.Equal(t, applied.Load()+1, r.AppliedIndex())
		require.GreaterOrEqual(t, timely.Load(), uint64(6*50*8/10))
		require.Less(t, time.Since(start), 6*time.Second+timeout*3/2, "no backlog remains")
	})
}

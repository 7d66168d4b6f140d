package client

import (
	"bytes"
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// The scenarios are those of mutants/scenarios.md.

func TestScenarioL01_AWaiterWhoseSessionIsOverIsTold(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		holder, waiter := at(t, c, c.Leader(), Config{}), outside(t, c, Config{})
		held := must(t, holder, "a")
		waiting := waits(func() error { _, err := waiter.Lock(t.Context(), "a"); return err })
		c.Network.Isolate("client")
		time.Sleep(30 * time.Second) // virtual
		require.ErrorIs(t, <-waiting, ErrLost)
		require.NoError(t, held.Unlock(t.Context()))
		c.Network.Rejoin("client")
		must(t, waiter, "a")
	})
}

// lateAnswers is a log whose answers come after a minute, in which the process was
// paused.
type lateAnswers struct {
	Log
	clock *process
}

func (l lateAnswers) Do(ctx context.Context, command string) (string, error) {
	result, err := l.Log.Do(ctx, command)
	if c, _ := lock.DecodeCommand(command); err == nil {
		if _, acquires := c.Op.(lock.Acquire); acquires {
			l.clock.pause()
			defer l.clock.resume()
			time.Sleep(time.Minute) // virtual
		}
	}
	return result, err
}

func TestScenarioL01_ALockThatWasLostMeanwhileIsNotReturned(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		clock := newProcess(1)
		l, err := New(lateAnswers{c.Dial(), clock}, Config{clock: clock})
		require.NoError(t, err)
		_, err = l.Lock(t.Context(), "a")
		require.ErrorIs(t, err, ErrLost)
	})
}

// The holder pauses for a minute, between its last look at the lock and its
// write. The guard refuses the write, and the process finds out at its next look,
// although none of its timers has run yet.
func TestScenarioL02_APausedHolderWritesLate(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		clock := newProcess(1)
		paused, other := at(t, c, 1, Config{clock: clock}), at(t, c, 2, Config{})
		var guard lock.Guard
		var file string
		write := func(h *Held, text string) error {
			return guard.Do(h.Token(), func() error { file = text; return nil })
		}
		old := must(t, paused, "file")
		require.NoError(t, write(old, "old"))
		require.NoError(t, old.Context().Err()) // the last look
		clock.pause()
		newer := must(t, other, "file")
		require.NoError(t, write(newer, "newer"))
		require.ErrorIs(t, write(old, "late"), lock.ErrOldToken)
		require.Equal(t, "newer", file)
		require.ErrorIs(t, old.Context().Err(), context.Canceled)
		require.ErrorIs(t, context.Cause(old.Context()), ErrLost)
		clock.resume()
		require.ErrorIs(t, old.Unlock(t.Context()), ErrLost)
		require.NoError(t, newer.Context().Err())
	})
}

// The leader changes more often than a session that is gone lives.
func TestScenarioL04_ChangesOfTheLeaderKeepNoSessionAlive(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		gone, waiter := outside(t, c, Config{}), at(t, c, 1, Config{})
		held := must(t, gone, "a")
		c.Network.Isolate("client")
		began, got := time.Now(), make(chan time.Duration)
		go func() {
			_, err := waiter.Lock(limited(t, 5*time.Minute), "a")
			assert.NoError(t, err)
			assert.Error(t, held.Context().Err())
			got <- time.Since(began)
		}()
		for {
			select {
			case took := <-got:
				require.Greater(t, took, 9*time.Second)
				require.Less(t, took, 30*time.Second, "10 s, and the time without a leader")
				return
			case <-time.After(3 * time.Second): // virtual
				if leader := c.Leader(); leader != 1 {
					c.Stop(leader) // it hands the lead over
					c.Start(leader)
				}
			}
		}
	})
}

// Nobody asks for anything but the one who waits.
func TestScenarioL08_SessionsExpireWithoutTraffic(t *testing.T) {
	// The nodes end no ticks, like those of older versions.
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return lock.NewTable() }}, func(t *testing.T, c *replicatedtest.Cluster) {
		must(t, outside(t, c, Config{}), "a")
		c.Network.Isolate("client")
		time.Sleep(time.Minute) // virtual
		c.Network.Rejoin("client")
		began := time.Now()
		must(t, outside(t, c, Config{}), "a")
		require.Less(t, time.Since(began), 15*time.Second)
	})
}

// All nodes but one fail and come back: those that hold locks go on holding them.
func TestScenarioL06_RestartsFreeNoLock(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		held := must(t, outside(t, c, Config{}), "a")
		for range 3 {
			for _, id := range []machine.NodeID{1, 2, 3} {
				c.Crash(id)
			}
			for _, id := range []machine.NodeID{1, 2, 3} {
				c.Start(id)
			}
			_, err := at(t, c, c.Leader(), Config{}).TryLock(limited(t, time.Minute), "a")
			require.ErrorIs(t, err, ErrBusy)
			require.NoError(t, held.Context().Err())
		}
		require.NoError(t, held.Unlock(limited(t, time.Minute)))
	})
}

// forgetful is a log whose answers are lost, as often as it says.
type forgetful struct {
	Log
	lost int
}

func (f *forgetful) Do(ctx context.Context, command string) (string, error) {
	result, err := f.Log.Do(ctx, command)
	if f.lost > 0 && err == nil {
		f.lost--
		return "", replicated.ErrUnknown
	}
	return result, err
}

func TestScenarioL07_AFailedRequestLeavesNothing(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		log := &forgetful{Log: c.Dial()}
		l, err := New(log, Config{})
		require.NoError(t, err)
		other, ctx := at(t, c, 1, Config{}), limited(t, time.Hour)
		held := must(t, l, "kept")
		log.lost = 1
		_, err = l.Lock(ctx, "a")
		require.ErrorIs(t, err, replicated.ErrUnknown)
		began := time.Now()
		free := must(t, other, "a")
		require.Less(t, time.Since(began), 2*time.Second, "it was released, although nobody knows whether it was held")

		short, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		_, err = l.Lock(short, "a")
		require.ErrorIs(t, err, context.DeadlineExceeded)
		time.Sleep(time.Second) // virtual
		who, err := other.Who(ctx, "a")
		require.NoError(t, err)
		require.Zero(t, who.Waiting, "who gives up leaves the queue")
		require.NoError(t, free.Unlock(ctx))
		require.NoError(t, held.Context().Err(), "other locks are not lost")
		require.NoError(t, held.Unlock(ctx))
	})
}

func TestScenarioL11_AFailedUnlockSaysSoAndIsTriedAgain(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		l, other := outside(t, c, Config{}), at(t, c, 1, Config{})
		kept, held := must(t, l, "kept"), must(t, l, "a")
		c.Network.Isolate("client")
		err := held.Unlock(limited(t, time.Second))
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, context.Cause(held.Context()), ErrReleased)
		_, err = other.TryLock(t.Context(), "a")
		require.ErrorIs(t, err, ErrBusy)
		c.Network.Rejoin("client")
		began := time.Now()
		must(t, other, "a")
		require.Less(t, time.Since(began), 3*time.Second, "before the session could expire")
		require.NoError(t, kept.Context().Err())
	})
}

// counting is a log that counts commands.
type counting struct {
	Log
	mu   sync.Mutex
	done int
}

func (c *counting) Do(ctx context.Context, command string) (string, error) {
	c.mu.Lock()
	c.done++
	c.mu.Unlock()
	return c.Log.Do(ctx, command)
}

func (c *counting) count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.done
}

func TestScenarioL12_NothingIsRenewedAfterTheWork(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		log := &counting{Log: c.Dial()}
		l, err := New(log, Config{})
		require.NoError(t, err)
		held := must(t, l, "a")
		time.Sleep(time.Minute) // virtual
		require.NoError(t, held.Context().Err())
		require.Greater(t, log.count(), 15, "the session was renewed")
		require.NoError(t, held.Unlock(t.Context()))
		before := log.count()
		time.Sleep(time.Minute) // virtual
		require.Equal(t, before, log.count())
		must(t, l, "a")
	})
}

func TestScenarioL14_FirstLocksShareASession(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		l := at(t, c, 1, Config{})
		var first sync.WaitGroup
		sessions := make(chan uint64, 20)
		for i := range 20 {
			first.Go(func() {
				held, err := l.Lock(limited(t, time.Minute), string(rune('a'+i)))
				require.NoError(t, err)
				sessions <- held.session.id
			})
		}
		first.Wait()
		one := <-sessions
		for range 19 {
			require.Equal(t, one, <-sessions)
		}
	})
}

// All nodes restart, and later they are restored from a backup that knows less.
func TestScenarioL15_TokensGrow(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		var last lock.Token
		grows := func(l *Locks) {
			t.Helper()
			held := must(t, l, "a")
			require.Greater(t, held.Token(), last)
			last = held.Token()
			require.NoError(t, held.Unlock(t.Context()))
		}
		grows(outside(t, c, Config{}))
		for _, id := range []machine.NodeID{1, 2, 3} {
			c.Crash(id)
			c.Start(id)
		}
		var backup bytes.Buffer
		require.NoError(t, c.Node(1).Backup(limited(t, time.Minute), &backup))
		for range 100 {
			grows(at(t, c, 1, Config{}))
		}
		restored := replicated.Config{
			ID: 1, Peers: replicated.Peers{1: "restored:1"}, SegmentBytes: 1 << 16, Folder: disktest.New(1).Folder(), Network: c.Network.Host("restored"),
		}
		require.NoError(t, replicated.Restore(restored, &backup))
		service := newService()
		node, err := replicated.Start(t.Context(), service, restored)
		require.NoError(t, err)
		defer func() { require.NoError(t, node.Close(t.Context())) }()
		l, err := New(service.At(node), Config{})
		require.NoError(t, err)
		grows(l)
	})
}

func TestBadConfigurations(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{TTL: time.Second}, "the time to live is 1s, expected 2s to"},
		{Config{TTL: -1}, "the time to live is -1ns"},
		{Config{Drift: 0.6}, "the drift is 0.6, expected more than 0 and at most 0.5"},
		{Config{Drift: -1, TTL: 1 << 62}, "the drift is -1"},
	} {
		_, err := New(nil, c.config)
		require.ErrorContains(t, err, c.want)
	}
	l, err := New(nil, Config{})
	require.NoError(t, err)
	_, err = l.Lock(t.Context(), "")
	require.ErrorContains(t, err, "the lock name has 0 bytes")
	_, err = l.Acquire(t.Context(), "a", 0)
	require.ErrorContains(t, err, "a semaphore of 0 permits")
	_, err = l.Who(t.Context(), "")
	require.ErrorContains(t, err, "the lock name has 0 bytes")
}

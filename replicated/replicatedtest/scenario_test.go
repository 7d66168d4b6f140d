package replicatedtest_test

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// The scenarios are those of mutants/scenarios.md.

func run(t *testing.T, change func(*replicated.Config), f func(*testing.T, *replicatedtest.Cluster)) {
	t.Helper()
	replicatedtest.Run(t, replicatedtest.Config{App: newCounter, Change: change}, f)
}

// limited returns a context for one call.
func limited(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func TestScenarioR29_LeaderWhoseDiskHangsIsReplaced(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		leader := c.Leader()
		hangs := c.Disk(leader).Stall("log/*")
		result, err := c.Node(leader).Do(limited(t, 20*time.Second), "1")
		require.NoError(t, err, "the other disks are enough")
		require.Equal(t, "1", result)
		<-hangs
		time.Sleep(10 * time.Second) // virtual: the disk's patience, and an election
		s, err := c.Node(leader%3 + 1).Status()
		require.NoError(t, err)
		require.NotContains(t, []machine.NodeID{leader, 0}, s.Leader)
		c.Disk(leader).Resume()
		result, err = c.Node(leader).Do(limited(t, 20*time.Second), "1")
		require.NoError(t, err, "it goes on when the disk does")
		require.Equal(t, "2", result)
	})
}

func TestScenarioH12_FullDisk(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		_, err := c.Node(1).Do(t.Context(), "1")
		require.NoError(t, err)
		c.Disk(1).Limit(c.Disk(1).Used())
		large := strings.Repeat(" ", 100_000) + "1"
		for range 100 {
			_, err = c.Node(2).Do(t.Context(), large)
			require.NoError(t, err, "two nodes are enough")
		}
		s, err := c.Node(1).Status()
		require.NoError(t, err)
		require.Contains(t, s.Log.Problem, "no space left on device")
		c.Crash(1)
		c.Start(1) // it needs no space to recover
		c.Crash(1)
		c.Disk(1).Limit(0)
		c.Start(1)
		require.NoError(t, c.Node(1).Read(limited(t, 20*time.Second), func() {
			require.Positive(t, c.App(1).(*counter).value)
		}))
	})
}

// slow is a counter that takes as many seconds for a command as the command
// says.
type slow struct{ counter }

func (s *slow) Apply(index uint64, command string) string {
	seconds, _ := strconv.Atoi(command)
	time.Sleep(time.Duration(seconds) * time.Second) // virtual
	return s.counter.Apply(index, command)
}

func TestScenarioH36_SlowApplicationDelaysNoHeartbeat(t *testing.T) {
	app := func() rsm.StateMachine { return &slow{} }
	replicatedtest.Run(t, replicatedtest.Config{App: app}, func(t *testing.T, c *replicatedtest.Cluster) {
		leader := c.Leader()
		before, err := c.Node(leader).Status()
		require.NoError(t, err)
		_, err = c.Node(leader).Do(t.Context(), "8")
		require.NoError(t, err)
		after, err := c.Node(leader).Status()
		require.NoError(t, err)
		require.Equal(t, before.Term, after.Term, "nobody has missed the leader")
	})
}

func TestScenarioH38_CloseHandsTheLeadOver(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		for range 5 {
			leader := c.Leader()
			_, err := c.Node(leader).Do(t.Context(), "1")
			require.NoError(t, err)
			c.Stop(leader)
			begin := time.Now()
			_, err = c.Node(leader%3+1).Do(t.Context(), "1")
			require.NoError(t, err)
			require.Less(t, time.Since(begin), 500*time.Millisecond, "nobody had to miss the leader for an election timeout")
			c.Start(leader)
		}
	})
}

// A restarted node requests the leader's record of results before it applies new entries.
// In a rolling restart, that leader is the next to stop.
func TestARestartedNodeDoesNotWaitForALeaderThatHasGone(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		leader := c.Leader()
		restarted := leader%3 + 1
		c.Stop(restarted)
		_, err := c.Node(leader).Do(t.Context(), "1")
		require.NoError(t, err)
		written, err := c.Node(leader).Status()
		require.NoError(t, err)

		// The request is still on its way when the leader stops.
		const delay = 100 * time.Millisecond
		c.Network.Delay(replicatedtest.Host(restarted), replicatedtest.Host(leader), delay, delay)
		c.Start(restarted)
		require.Eventually(t, func() bool {
			s, err := c.Node(restarted).Status()
			return err == nil && s.Committed >= written.Committed
		}, 10*time.Second, time.Millisecond)
		c.Stop(leader)

		begin := time.Now()
		require.NoError(t, c.Node(restarted).Read(t.Context(), func() {}))
		require.Less(t, time.Since(begin), 500*time.Millisecond, "in virtual time, and well below an election timeout")
	})
}

func TestScenarioH38_CloseAnswersAll(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		_, err := c.Node(1).Do(t.Context(), "1")
		require.NoError(t, err)
		c.Crash(2)
		c.Crash(3)
		var calls sync.WaitGroup
		for range 10 {
			calls.Go(func() {
				_, err := c.Node(1).Do(t.Context(), "1")
				require.ErrorIs(t, err, replicated.ErrClosed)
			})
		}
		calls.Go(func() { require.ErrorIs(t, c.Node(1).Read(t.Context(), func() {}), replicated.ErrClosed) })
		time.Sleep(time.Second) // virtual: they wait for a quorum
		require.ErrorIs(t, c.Node(1).Close(limited(t, 3*time.Second)), context.DeadlineExceeded)
		calls.Wait()
		_, err = c.Node(1).Do(t.Context(), "1")
		require.ErrorIs(t, err, replicated.ErrNotApplied)
		require.ErrorIs(t, err, replicated.ErrClosed)
	})
}

func TestScenarioR41_NodeThatLostItsDataIsNotHeard(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		_, err := c.Node(1).Do(t.Context(), "1")
		require.NoError(t, err)
		time.Sleep(time.Second) // virtual: all have met
		leader := c.Leader()
		lost, other := leader%3+1, (leader+1)%3+1
		c.Crash(lost)
		c.Replace(lost)
		c.Start(lost)
		ctx := limited(t, 10*time.Second)
		require.ErrorIs(t, c.Node(lost).Read(ctx, func() {}), context.DeadlineExceeded)
		c.Crash(leader) // which knows what the lost node had
		_, err = c.Node(other).Do(limited(t, 10*time.Second), "1")
		require.ErrorIs(t, err, context.DeadlineExceeded, "one node and one that has forgotten are no majority")
		c.Start(leader)
		result, err := c.Node(other).Do(limited(t, 20*time.Second), "0")
		require.NoError(t, err)
		require.Contains(t, []string{"1", "2"}, result)
	})
}

//go:build extended

package replicated_test

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// wordy is a sum with results of 10 kB.
type wordy struct{ sum }

func (w *wordy) Apply(index uint64, command string) string {
	return w.sum.Apply(index, command) + strings.Repeat(" ", 10_000)
}

func withWordy(t *testing.T, retained uint64, f func(*testing.T, *replicatedtest.Cluster)) {
	replicated.RetainResults(t, retained)
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return &wordy{} }}, f)
}

func TestResultsOfClosedClientsAreBounded(t *testing.T) {
	withWordy(t, 25_000, func(t *testing.T, c *replicatedtest.Cluster) {
		idle := c.Dial()
		_, err := idle.Do(t.Context(), "1")
		require.NoError(t, err)
		for range 10 {
			client := c.Dial()
			_, err := client.Do(t.Context(), "1")
			require.NoError(t, err)
			require.NoError(t, client.Close())
		}
		leader := c.Leader()
		c.Crash(leader) // its successor takes over the task
		time.Sleep(15 * time.Second)
		c.Start(leader) // and replays the log
		var states []string
		for id := machine.NodeID(1); id <= 3; id++ {
			var backup bytes.Buffer
			require.NoError(t, c.Node(id).Backup(t.Context(), &backup))
			require.Less(t, backup.Len(), 26_000)
			states = append(states, strings.SplitN(backup.String(), "\n", 4)[3])
		}
		require.True(t, states[0] == states[1] && states[1] == states[2], "the replicas differ")

		result, err := idle.Do(t.Context(), "1")
		require.NoError(t, err)
		require.Equal(t, "12", strings.TrimSpace(result))
	})
}

func TestARetryOfAReclaimedCommandIsUnknown(t *testing.T) {
	withWordy(t, 5000, func(t *testing.T, c *replicatedtest.Cluster) {
		leader := c.Leader()
		id := leader%3 + 1
		_, err := c.Node(id).Do(t.Context(), "1")
		require.NoError(t, err)
		// The command reaches the leader, but the response does not come back.
		c.Network.Delay(replicatedtest.Host(leader), replicatedtest.Host(id), time.Second, time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		failed := make(chan error)
		node := c.Node(id)
		go func() {
			_, err := node.Do(ctx, "1")
			failed <- err
		}()
		time.Sleep(100 * time.Millisecond)
		c.Isolate(id)
		time.Sleep(30 * time.Second)
		c.Network.Delay(replicatedtest.Host(leader), replicatedtest.Host(id), 0, 0)
		c.Rejoin(id)
		err = <-failed
		require.ErrorIs(t, err, replicated.ErrUnknown)
		require.NoError(t, ctx.Err(), "it has not retried until the deadline")
		result, err := node.Do(ctx, "1")
		require.NoError(t, err)
		require.Equal(t, "3", strings.TrimSpace(result))
	})
}

//go:build extended

package replicatedtest_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// hanging is a counter that can hang at one node alone, as if it waited for a lock
// or for memory.
type hanging struct {
	counter
	hangs atomic.Bool
}

func (h *hanging) Apply(index uint64, command string) string {
	if h.hangs.Load() {
		time.Sleep(time.Minute) // virtual
	}
	return h.counter.Apply(index, command)
}

func TestScenarioR29_LeaderWhoseApplicationHangsIsReplaced(t *testing.T) {
	app := func() rsm.StateMachine { return &hanging{} }
	replicatedtest.Run(t, replicatedtest.Config{App: app}, func(t *testing.T, c *replicatedtest.Cluster) {
		leader := c.Leader()
		_, err := c.Node(leader).Do(t.Context(), "1")
		require.NoError(t, err)
		c.App(leader).(*hanging).hangs.Store(true)
		begin := time.Now()
		result, err := c.Node(leader%3+1).Do(t.Context(), "1")
		require.NoError(t, err)
		require.Equal(t, "2", result)
		require.Less(t, time.Since(begin), 30*time.Second, "another node leads")
		c.App(leader).(*hanging).hangs.Store(false)
		time.Sleep(5 * time.Minute) // virtual: it ends what it has begun
	})
}

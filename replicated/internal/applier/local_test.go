package applier

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// Otherwise a read would never find a busy database between two transactions.
func TestMoveYieldsOnlyToQueuedReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p Progress
		pauseOfMove := func() time.Duration {
			begun := time.Now()
			p.Move(p.Reached() + 1)
			return time.Since(begun) // virtual
		}
		require.Zero(t, pauseOfMove())

		p.enqueue()
		p.enqueue()
		require.Equal(t, maxYield, pauseOfMove(), "the reads do not come")

		time.AfterFunc(1*time.Millisecond, p.dequeue)
		time.AfterFunc(2*time.Millisecond, p.dequeue)
		require.Equal(t, 2*time.Millisecond, pauseOfMove())
		require.Zero(t, pauseOfMove())
	})
}

// The node stops only some time after the panic.
func TestLookIndexedFailsAfterAPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t, "a", "panic")
		require.Error(t, <-n.ended)
		require.ErrorContains(t, n.LookIndexed(t.Context(), func(uint64) { t.Fail() }), "panicked")
	})
}

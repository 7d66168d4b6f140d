//go:build extended

package check

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestInterruptWaitsForTheDiskButNotForWorkers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &search{keeper: &keeper{}}
		ctx, cancel := context.WithCancel(t.Context())
		defer s.follow(ctx)()
		s.paused.Store(true)
		cancel()
		time.Sleep(time.Hour)
		require.False(t, s.stopped.Load(), "a stopped search would get no checkpoint")
		s.paused.Store(false)
		time.Sleep(2 * interruptGrace)
		require.True(t, s.stopped.Load())
	})
}

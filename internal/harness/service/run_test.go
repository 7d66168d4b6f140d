//go:build extended

package service_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
)

func TestAtAllowsForTheWorkOfANode(t *testing.T) {
	callThatTakes := func(d time.Duration) (err error) {
		require.NoError(t, sched.New(1).Run(func(s *sched.Scheduler) {
			n := oneNode{thread: service.Thread{Scheduler: s}, begun: s.Now()}
			settings := service.Settings{"election-timeout": "200ms"}
			run := service.Run{Thread: n.thread, Driver: n, Settings: settings, WorkTime: 3 * time.Second}
			err = run.At(1, func(ctx context.Context, c *service.Client) error {
				c.Sleep(d)
				return ctx.Err()
			})
		}))
		return err
	}
	require.NoError(t, callThatTakes(4*time.Second))
	require.ErrorIs(t, callThatTakes(6*time.Second), context.DeadlineExceeded)
}

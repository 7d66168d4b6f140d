package tenet_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// startThreeLockNodes returns the node that leads the log, and the two others.
func startThreeLockNodes(t *testing.T) (leader *tenet.Locks, others []*tenet.Locks) {
	network := transporttest.NewLocal(1)
	peers := tenet.Peers{1: "n1:1", 2: "n2:1", 3: "n3:1"}
	var nodes []*tenet.Locks
	for _, id := range peers.IDs() {
		node, err := tenet.StartLocks(t.Context(), tenet.Config{
			ID: id, Peers: peers, SegmentBytes: 1 << 16, Logger: slog.New(slog.DiscardHandler),
			Folder: disktest.New(1).Folder(), Network: network.Host(fmt.Sprint("n", id)),
		}, lock.Config{})
		require.NoError(t, err)
		t.Cleanup(func() { _ = node.Shutdown(background) }) // the last node has no majority
		nodes = append(nodes, node)
	}
	require.NoError(t, nodes[0].Node().Read(t.Context(), func() {}))
	id, _ := nodes[0].Node().Leader()
	return nodes[id-1], append(nodes[:id-1:id-1], nodes[id:]...)
}

// A deploy stops the process that leads, whose work takes a while to clean up.
func TestWaitHandsALockOverAfterTheWork(t *testing.T) {
	for name, test := range map[string]struct {
		cleanup time.Duration
		// waits is how long Wait takes, and the next holder starts from earliest to latest.
		waits, earliest, latest time.Duration
		problem                 string
	}{
		"no cleanup":                    {0, 0, 0, time.Second, ""},
		"a short one":                   {2 * time.Second, 2 * time.Second, 2 * time.Second, 3 * time.Second, ""},
		"longer than a release may be":  {9 * time.Second, 9 * time.Second, 9 * time.Second, 10 * time.Second, ""},
		"too long, so the lock expires": {time.Minute, 10 * time.Second, 17 * time.Second, 23 * time.Second, `the work under "leader"`},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				first, others := startThreeLockNodes(t)
				running, terminate := context.WithCancel(t.Context())
				defer terminate()
				held, err := first.Lead(running, "leader", "first")
				require.NoError(t, err)
				ran := make(chan error, 1)
				go func() {
					ran <- held.Run(running, func(ctx context.Context) error {
						<-ctx.Done()
						time.Sleep(test.cleanup) // virtual
						return nil
					})
				}()
				successor := make(chan time.Time, 1)
				go func() {
					_, _ = others[0].Lead(t.Context(), "leader", "second") // a failure has the wrong time
					successor <- time.Now()
				}()
				time.Sleep(time.Second)

				terminate()
				begun := time.Now()
				err = tenet.Wait(running, first)
				require.InDelta(t, test.waits, time.Since(begun), float64(100*time.Millisecond))
				require.WithinRange(t, <-successor, begun.Add(test.earliest), begun.Add(test.latest))
				if test.problem == "" {
					require.NoError(t, err)
					require.NoError(t, <-ran)
				} else {
					require.ErrorContains(t, err, test.problem)
					require.ErrorIs(t, <-ran, lock.ErrLost)
				}
			})
		})
	}
}

func TestShutdownHandsLeadershipOverAfterTheWork(t *testing.T) {
	for name, test := range map[string]struct {
		cleanup, timeout, waits time.Duration
	}{
		"no cleanup":         {0, 10 * time.Second, 0},
		"a short one":        {2 * time.Second, 10 * time.Second, 2 * time.Second},
		"a long one":         {30 * time.Second, time.Minute, 30 * time.Second},
		"past the deadline":  {time.Minute, 5 * time.Second, 4 * time.Second},
		"without a deadline": {time.Minute, 0, 10 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				leader, others := startThreeLockNodes(t)
				led := make(chan error, 1)
				go func() {
					led <- leader.Node().Lead(t.Context(), func(ctx context.Context, _ *replicated.Term) error {
						<-ctx.Done()
						time.Sleep(test.cleanup) // virtual
						return nil
					})
				}()
				successor := make(chan time.Time, len(others))
				for _, other := range others {
					go other.Node().Lead(t.Context(), func(context.Context, *replicated.Term) error { //nolint:errcheck // it ends with the test
						successor <- time.Now()
						return tenet.ErrClosed
					})
				}
				time.Sleep(time.Second)

				ctx := background
				if test.timeout > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, test.timeout)
					defer cancel()
				}
				ends := time.Now().Add(test.waits)
				err := leader.Shutdown(ctx)
				require.WithinDuration(t, ends, time.Now(), 100*time.Millisecond)
				require.WithinRange(t, <-successor, ends, ends.Add(3*time.Second))
				if test.cleanup > test.waits {
					require.ErrorContains(t, err, "before the function of Lead had returned")
				} else {
					require.NoError(t, err)
				}
				require.ErrorIs(t, <-led, tenet.ErrClosed)
			})
		})
	}
}

func TestTheFunctionOfLeadMayShutItsNodeDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader, _ := startThreeLockNodes(t)
		err := leader.Node().Lead(t.Context(), func(context.Context, *replicated.Term) error {
			assert.ErrorContains(t, leader.Shutdown(background), "before the function of Lead had returned")
			return nil
		})
		require.ErrorIs(t, err, tenet.ErrClosed)
	})
}

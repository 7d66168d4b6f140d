//go:build extended

package replicated

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/tick"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/serve"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// ticking takes 20 ms for each command, and always waits for the next tick.
type ticking struct {
	silent
	keeper *tick.Keeper
	ticks  atomic.Uint64
}

func (a *ticking) Apply(_ uint64, command string) string {
	time.Sleep(20 * time.Millisecond) // virtual
	if command == "tick" {
		a.keeper.See(a.ticks.Add(1), true)
	}
	return ""
}

// Leases and locks expire by ticks.
func TestOverloadDoesNotStarveTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app := &ticking{}
		app.keeper = tick.NewKeeper(app, 500*time.Millisecond, func(uint64) string { return "tick" })
		n, err := Start(t.Context(), app, Config{
			ID: 1, Peers: Peers{1: "host1:1"}, Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("host1"), SegmentBytes: 1 << 16,
		})
		require.NoError(t, err)
		_, err = n.Do(t.Context(), "registers the session")
		require.NoError(t, err)
		var calls sync.WaitGroup
		load, stop := context.WithCancel(t.Context())
		for range 300 { // 6 s of work at the session's gate, and as much at the leader's
			calls.Go(func() { _, _ = n.Do(load, "command") })
			calls.Go(func() {
				send := func(_ uint64, b *proposal.Batch) { n.send(b) }
				other := session.New(nil, session.Config{Limits: DefaultLimits, Propose: n.proposer.Propose, Send: send})
				_, _ = other.Do(load, time.Time{}, "command")
			})
		}
		app.keeper.Start(n)
		app.keeper.See(0, true)
		time.Sleep(8 * time.Second) // virtual
		assert.GreaterOrEqual(t, app.ticks.Load(), uint64(8), "of 16; each waits for the commands that were admitted")
		stop()
		calls.Wait()
		require.NoError(t, n.Close(t.Context()))
	})
}

// A goroutine that outlives Close fails a test in virtual time.
func TestCloseEndsABackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		n := startTalker(t, network)
		c, err := Dial(t.Context(), []string{"host1:1"}, ClientConfig{Network: network.Host("client")})
		require.NoError(t, err)
		var ended atomic.Int32
		failing := session.New(nil, session.Config{Limits: DefaultLimits, Closed: n.Done(), Propose: func(context.Context, string, proposal.Priority) (rsm.Outcome, error) {
			return rsm.Outcome{}, n.Err()
		}})
		doFailing := func(ctx context.Context, command string) (string, error) {
			return failing.Do(ctx, time.Time{}, command)
		}
		n.clients.Serving.Add(serve.MaxServing) // rejects all requests
		for _, call := range []func(context.Context, string) (string, error){c.Do, c.Query, doFailing} {
			go func() {
				_, _ = call(t.Context(), "")
				ended.Add(1)
			}()
		}
		time.Sleep(3 * time.Second) // virtual
		require.NoError(t, c.Close())
		require.NoError(t, n.Close(t.Context()))
		synctest.Wait()
		require.EqualValues(t, 3, ended.Load())
	})
}

package faulttest

import (
	"context"
	"errors"
	"io"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAtLeaderFollowsTheLeader(t *testing.T) {
	c := (&cluster{failover: time.Second, direct: true}).config()
	c.Faults = slices.Repeat(c.Faults, 4)
	r, err := inVirtualTime(t, c)
	require.NoError(t, err)
	var targets []int
	for _, f := range r.Faults() {
		require.True(t, f.Leader)
		targets = append(targets, f.Nodes...)
	}
	require.Equal(t, []int{1, 2, 3, 1}, targets)
}

func TestAtLeaderNeedsOneLeader(t *testing.T) {
	for want, leader := range map[string]func(context.Context, *Node) (bool, error){
		"node 1: false\nnode 2: false": func(context.Context, *Node) (bool, error) { return false, nil },
		"node 2: true\nnode 3: true":   func(_ context.Context, n *Node) (bool, error) { return n.ID > 1, nil },
		"node 1: EOF":                  func(_ context.Context, n *Node) (bool, error) { return n.ID == 1, io.EOF },
	} {
		c := (&cluster{}).config()
		c.Leader, c.Recovery = leader, 3*time.Second
		r, err := inVirtualTime(t, c)
		require.ErrorContains(t, err, "no single leader for 3s")
		require.ErrorContains(t, err, want)
		require.Contains(t, r.String(), "no fault was injected")
	}
}

// custom returns a run of a correct store with a custom fault named "own".
func custom(inject Injector) settings {
	return settings{
		Config{Workload: Register((&store{}).connect), Operations: 60, Recovery: 5 * time.Second, Outage: 100 * time.Millisecond, Faults: []Fault{"own"}},
		Options{CustomFaults: map[Fault]Injector{"own": inject}},
	}
}

func healedBy(heal func(context.Context) error) Injector {
	return func(context.Context, *Node) (func(context.Context) error, error) { return heal, nil }
}

func TestCustomFaultWithoutDuration(t *testing.T) {
	r, err := inVirtualTime(t, custom(healedBy(nil)))
	require.NoError(t, err)
	require.Equal(t, []FaultReport{{Fault: "own", Nodes: []int{1}, Start: r.Faults()[0].Start}}, r.Faults())
}

func TestErrorsOfCustomFaultsFail(t *testing.T) {
	_, err := inVirtualTime(t, custom(func(context.Context, *Node) (func(context.Context) error, error) { return nil, io.EOF }))
	require.ErrorContains(t, err, `inject "own" on node 1: EOF`)
	_, err = inVirtualTime(t, custom(healedBy(func(context.Context) error { return io.EOF })))
	require.ErrorContains(t, err, `heal "own" on node 1: EOF`)
}

func TestCustomFaultHealsAfterAnAbort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		healed := false
		c := custom(func(context.Context, *Node) (func(context.Context) error, error) {
			cancel()
			return func(ctx context.Context) error {
				healed = ctx.Err() == nil
				return nil
			}, nil
		})
		c.Dir = t.TempDir()
		_, err := RunWith(ctx, c.Config, c.Options)
		require.ErrorIs(t, err, context.Canceled)
		require.True(t, healed)
	})
}

func TestHangingHooksFail(t *testing.T) {
	for want, install := range map[string]func(c *settings, hang func() error){
		"Setup": func(c *settings, hang func() error) { c.Setup = func(context.Context, []*Node) error { return hang() } },
		"Leader": func(c *settings, hang func() error) {
			c.Leader = func(context.Context, *Node) (bool, error) { return false, hang() }
		},
		"heal": func(c *settings, hang func() error) {
			c.CustomFaults["own"] = healedBy(func(context.Context) error { return hang() })
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			release := make(chan error)
			defer close(release)
			c := custom(healedBy(nil))
			c.Dir, c.Timeout, c.Recovery = t.TempDir(), 100*time.Millisecond, time.Second
			install(&c, func() error { return <-release })
			_, err := RunWith(t.Context(), c.Config, c.Options)
			require.ErrorIs(t, err, errHookHangs)
			require.ErrorContains(t, err, want)
		})
	}
}

func TestHookThatEndsItsGoroutineFails(t *testing.T) {
	c, calls := custom(healedBy(nil)), 0
	c.Setup = func(context.Context, []*Node) error {
		calls++
		runtime.Goexit()
		return nil
	}
	_, err := inVirtualTime(t, c)
	require.ErrorIs(t, err, errHookExits)
	require.Equal(t, 1, calls)
}

func TestBrokenLeaderFailsWithoutAtLeader(t *testing.T) {
	c := custom(healedBy(nil))
	c.Leader = func(context.Context, *Node) (bool, error) { return false, io.EOF }
	_, err := inVirtualTime(t, c)
	require.ErrorContains(t, err, "Leader returned:\nnode 1: EOF")
}

func TestKillWithoutCommandFails(t *testing.T) {
	_, err := inVirtualTime(t, custom(func(_ context.Context, n *Node) (func(context.Context) error, error) {
		n.Kill()()
		return nil, nil
	}))
	require.ErrorContains(t, err, "Node.Kill without a Command")
}

func TestOverlap(t *testing.T) {
	active := map[int]bool{}
	most := 0
	c := custom(func(_ context.Context, n *Node) (func(context.Context) error, error) {
		if active[n.ID] {
			return nil, errors.New("the node has two faults")
		}
		active[n.ID] = true
		most = max(most, len(active))
		return func(context.Context) error {
			delete(active, n.ID)
			return nil
		}, nil
	})
	c.Nodes, c.Overlap, c.Operations = 3, 2, 600
	c.Leader = func(_ context.Context, n *Node) (bool, error) { return n.ID == 1, nil }
	c.Faults = slices.Repeat([]Fault{"own", AtLeader("own")}, 6)
	r, err := inVirtualTime(t, c)
	require.NoError(t, err)
	require.Equal(t, 2, most)
	require.Empty(t, active)
	require.Len(t, r.Faults(), 12, "a fault whose target is busy is postponed, not dropped")
}

func TestSetupPrecedesTheWorkload(t *testing.T) {
	var attempts, early atomic.Int64
	s := &store{}
	c := settings{Config: Config{Nodes: 2, Operations: 60}}
	c.Setup = func(_ context.Context, cluster []*Node) error {
		if attempts.Add(1) < 3 || len(cluster) != 2 {
			return errors.New("connection refused")
		}
		return nil
	}
	c.Workload = Register(func(context.Context, *Node) (*store, error) {
		if attempts.Load() < 3 {
			early.Add(1)
		}
		return s, nil
	})
	_, err := inVirtualTime(t, c)
	require.NoError(t, err)
	require.EqualValues(t, 3, attempts.Load())
	require.Zero(t, early.Load())

	c.Setup = func(ctx context.Context, _ []*Node) error {
		sleep(ctx, 7*time.Second)
		return errors.Join(ctx.Err(), errors.New("bad password"))
	}
	_, err = inVirtualTime(t, c)
	require.ErrorContains(t, err, "no call of Setup succeeded within 2m0s; last error: bad password")
}

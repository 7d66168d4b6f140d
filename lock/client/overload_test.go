package client

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// load is a stream of requests for one lock, in virtual time.
type load struct {
	clients       int
	hold, timeout time.Duration
	// limit, unless it is nil, returns the Limit of the ith request.
	limit func(i int) uint64
}

// tally counts the results of requests.
type tally struct{ served, refused, late int }

// hotCluster has a round trip of 5 ms between the clients and the nodes.
func hotCluster(t *testing.T, clients int, f func(*testing.T, []*Locks)) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		const oneWay = 2500 * time.Microsecond
		for _, node := range []string{"node1", "node2", "node3"} {
			c.Network.Delay("client", node, oneWay, oneWay)
			c.Network.Delay(node, "client", oneWay, oneWay)
		}
		c.Leader()
		conn := c.Dial()
		var all []*Locks
		for range clients {
			l, err := New(conn, Config{})
			require.NoError(t, err)
			require.NoError(t, must(t, l, "warm").Unlock(t.Context()))
			all = append(all, l)
		}
		f(t, all)
	})
}

// offer makes requests with a pause between them, and waits for all of them.
func (l load) offer(t *testing.T, clients []*Locks, requests int, pause time.Duration) (result tally) {
	var all sync.WaitGroup
	var mu sync.Mutex
	for i := range requests {
		all.Go(func() {
			err := l.request(t.Context(), clients[i%len(clients)], i)
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err == nil:
				result.served++
			case errors.Is(err, replicated.ErrOverloaded):
				assert.True(t, errors.Is(err, replicated.ErrNotApplied) && errors.Is(err, context.DeadlineExceeded), "%v", err)
				result.refused++
			default:
				assert.ErrorIs(t, err, context.DeadlineExceeded)
				result.late++
			}
		})
		time.Sleep(pause) // virtual
	}
	all.Wait()
	return result
}

func (l load) request(ctx context.Context, client *Locks, i int) error {
	limited, cancel := context.WithTimeout(ctx, l.timeout)
	defer cancel()
	r := Request{Name: "hot"}
	if l.limit != nil {
		r.Limit = l.limit(i)
	}
	held, err := client.Request(limited, r)
	if err != nil {
		return err
	}
	time.Sleep(l.hold) // virtual
	return held.Unlock(ctx)
}

func TestAHotLockServesNearItsCapacity(t *testing.T) {
	const ms = time.Millisecond
	everyOtherReads := func(i int) uint64 { return []uint64{1, lock.Unlimited}[i%2] }
	for name, l := range map[string]load{
		"lock":         {clients: 1, hold: 15 * ms, timeout: 500 * ms},
		"many clients": {clients: 200, hold: 15 * ms, timeout: 500 * ms},
		"slow holders": {clients: 3, hold: 100 * ms, timeout: time.Second},
		"semaphore":    {clients: 3, hold: 60 * ms, timeout: 500 * ms, limit: func(int) uint64 { return 3 }},
		"readers":      {clients: 3, hold: 15 * ms, timeout: 500 * ms, limit: everyOtherReads},
	} {
		for _, factor := range []int{2, 10} {
			t.Run(fmt.Sprint(name, " times ", factor), func(t *testing.T) {
				if name != "lock" || factor != 2 {
					sample.Deep(t)
				}
				hotCluster(t, l.clients, func(t *testing.T, clients []*Locks) { l.overload(t, clients, factor) })
			})
		}
	}
}

// overload offers a multiple of the lock's capacity for 20 timeouts.
func (l load) overload(t *testing.T, clients []*Locks, factor int) {
	patient := l
	patient.timeout = time.Hour
	began := time.Now()
	require.Equal(t, tally{served: 60}, patient.offer(t, clients, 60, time.Millisecond))
	pace := time.Since(began) / 60
	capacity := int(20 * l.timeout / pace)

	got := l.offer(t, clients, factor*capacity, pace/time.Duration(factor))
	t.Logf("capacity %d: %+v", capacity, got)
	require.Greater(t, got.served, capacity*8/10)
	// Refusals begin with the first wasted turn. If few waiters give up per round
	// trip, that may never come, and the lock serves at its capacity anyway.
	if interval := pace / time.Duration(factor); interval < 20*time.Millisecond {
		require.Greater(t, got.refused, 3*got.late, "most of the excess fails early")
	}

	// Service returns at once, also for a burst that needs most of its timeout.
	burst := int(l.timeout / pace * 7 / 10)
	require.Equal(t, tally{served: burst}, l.offer(t, clients, burst, time.Millisecond))
}

// Requests time out behind a holder, as the candidates of an election do.
func TestALongHolderIsNoOverload(t *testing.T) {
	hotCluster(t, 1, func(t *testing.T, clients []*Locks) {
		l := load{hold: 5 * time.Millisecond, timeout: time.Second}
		held := must(t, clients[0], "hot")
		require.Equal(t, tally{late: 100}, l.offer(t, clients, 100, 30*time.Millisecond))
		require.NoError(t, held.Unlock(t.Context()))
		require.Equal(t, tally{served: 60}, l.offer(t, clients, 60, time.Millisecond))
	})
}

func TestWaitersThatGiveUpTogetherLeaveTogether(t *testing.T) {
	hotCluster(t, 1, func(t *testing.T, clients []*Locks) {
		held := must(t, clients[0], "hot")
		require.Equal(t, tally{late: 200}, load{timeout: time.Second}.offer(t, clients, 200, 0))
		require.NoError(t, held.Unlock(t.Context()))
		_, err := clients[0].Lock(limited(t, 100*time.Millisecond), "hot")
		require.NoError(t, err, "one at a time, the withdrawals take a second")
	})
}

// The table alone rejects the check of the queue, as nodes of older releases do.
func TestNodesWithoutAMeterRefuseNothing(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return lock.NewTable() }}, func(t *testing.T, c *replicatedtest.Cluster) {
		clients, l := []*Locks{outside(t, c, Config{})}, load{timeout: time.Second}
		held := must(t, clients[0], "hot")
		require.Equal(t, tally{late: 3}, l.offer(t, clients, 3, 2*time.Second))
		require.NoError(t, held.Unlock(t.Context()))
		require.Equal(t, tally{served: 3}, l.offer(t, clients, 3, 0))
	})
}

func TestMeter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewService()
		s.meter.start(nil)
		apply := func(wall uint64, op lock.Op) lock.Answer {
			a, err := lock.DecodeAnswer(s.Apply(0, lock.Command{Stamp: lock.Stamp{Wall: wall}, Op: op}.Encode()))
			require.NoError(t, err)
			return a
		}
		session := apply(1, lock.Open{TTL: 20}).Session
		unlock := func(request uint64) { apply(1, lock.Release{Session: session, Request: request}) }
		withdraw := func(request uint64) { apply(0, lock.Release{Session: session, Request: request}) }
		refuses := func(timeout time.Duration) bool {
			return hasOutcome(s.Query(queueCheck{"a", timeout}.encode()), lock.Busy)
		}
		for request := range uint64(15) {
			apply(1, lock.Acquire{Session: session, Request: request + 1, Name: "a", Limit: 1})
		}
		unlock(1)
		time.Sleep(time.Second) // virtual
		unlock(2)
		withdraw(15)
		require.False(t, refuses(time.Second), "a waiter that leaves in time costs nothing")

		withdraw(3) // the holder
		require.True(t, refuses(19*time.Second), "10 waiters take 10 s")
		require.False(t, refuses(20*time.Second))

		time.Sleep(time.Minute) // virtual
		require.False(t, refuses(19*time.Second), "the holder stays, like a leader")

		apply(1, lock.Close{Session: session})
		require.Empty(t, s.meter.queues)
	})
}

// One grant crosses a cancellation, before any turn has been measured.
func TestOneWastedTurnRefusesNoPatientRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewService()
		s.meter.start(nil)
		apply := func(wall uint64, op lock.Op) lock.Answer {
			a, err := lock.DecodeAnswer(s.Apply(0, lock.Command{Stamp: lock.Stamp{Wall: wall}, Op: op}.Encode()))
			require.NoError(t, err)
			return a
		}
		session := apply(1, lock.Open{TTL: 20}).Session
		refuses := func(timeout time.Duration) bool {
			return hasOutcome(s.Query(queueCheck{"a", timeout}.encode()), lock.Busy)
		}
		for request := range uint64(13) {
			apply(1, lock.Acquire{Session: session, Request: request + 1, Name: "a", Limit: 1})
		}
		apply(1, lock.Release{Session: session, Request: 1})
		time.Sleep(10 * time.Millisecond) // virtual
		apply(0, lock.Release{Session: session, Request: 2})

		require.False(t, refuses(time.Hour))
		require.True(t, refuses(100*time.Millisecond), "10 waiters take 100 ms, even if all turns are wasted")
	})
}

// The queue is as long as the timeout before the lock passes on for the first time.
func TestAHotLockRecoversAfterALongHolder(t *testing.T) {
	sample.Deep(t)
	hotCluster(t, 1, func(t *testing.T, clients []*Locks) {
		l := load{hold: 15 * time.Millisecond, timeout: 500 * time.Millisecond}
		held := must(t, clients[0], "hot")
		time.AfterFunc(time.Second, func() { assert.NoError(t, held.Unlock(t.Context())) })

		// The remaining 4 s have room for 200 turns of 20 ms. Those of the first
		// timeout are wasted, which leaves 175.
		got := l.offer(t, clients, 2500, 2*time.Millisecond)
		t.Logf("%+v", got)
		require.Greater(t, got.served, 175*8/10)
	})
}

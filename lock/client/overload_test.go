package client

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/private"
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
type tally struct {
	served, refused, late int
	// lateSinceRefusal counts the late requests that were made after the first refusal.
	lateSinceRefusal int
}

// roundTrip is the time from a client of a hotCluster to a node and back.
const roundTrip = 5 * time.Millisecond

// hotCluster runs a test with clients that are a roundTrip away from the nodes.
func hotCluster(t *testing.T, clients int, f func(*testing.T, []*Locks)) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		const oneWay = roundTrip / 2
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
		mu.Lock()
		refusing := result.refused > 0
		mu.Unlock()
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
				if refusing {
					result.lateSinceRefusal++
				}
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
	require.GreaterOrEqual(t, got.refused, 3*got.lateSinceRefusal, "once refusals begin, most of the excess fails early")
	// Refusals begin with the second wasted turn. That comes at once only if a waiter
	// gives up in every round trip. Until it comes, the lock serves at its capacity anyway.
	if interval := pace / time.Duration(factor); interval < roundTrip {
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

// The table alone rejects the check of the queue.
func TestNodesWithoutAMeterRefuseNothing(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return lock.NewTable() }}, func(t *testing.T, c *replicatedtest.Cluster) {
		clients, l := []*Locks{outside(t, c, Config{})}, load{timeout: time.Second}
		held := must(t, clients[0], "hot")
		require.Equal(t, tally{late: 3}, l.offer(t, clients, 3, 2*time.Second))
		require.NoError(t, held.Unlock(t.Context()))
		require.Equal(t, tally{served: 3}, l.offer(t, clients, 3, 0))
	})
}

// A burst needs nine tenths of its timeout. One waiter before it has given up just
// as the lock passed to it.
func TestOneWaiterThatGivesUpRefusesNoBurst(t *testing.T) {
	hotCluster(t, 1, func(t *testing.T, clients []*Locks) {
		l := load{hold: 15 * time.Millisecond, timeout: time.Second}
		held := must(t, clients[0], "hot")
		ctx, cancel := context.WithCancel(t.Context())
		var others sync.WaitGroup
		others.Go(func() { assert.ErrorIs(t, l.request(ctx, clients[0], 0), context.Canceled) })
		time.Sleep(50 * time.Millisecond) // virtual
		others.Go(func() { assert.Equal(t, tally{served: 3}, l.offer(t, clients, 3, 0)) })
		time.Sleep(50 * time.Millisecond) // virtual

		time.AfterFunc(time.Millisecond, cancel)
		require.NoError(t, held.Unlock(t.Context()))
		time.Sleep(30 * time.Millisecond) // virtual
		require.Equal(t, tally{served: 45}, l.offer(t, clients, 45, time.Millisecond))
		others.Wait()
	})
}

// queueOf is a service with one session, whose requests 1 to n are for one lock.
type queueOf struct {
	*Service
	t       *testing.T
	session uint64
}

func newQueue(t *testing.T, n uint64) *queueOf {
	q := &queueOf{Service: NewService(), t: t}
	q.meter.start(nil)
	q.session = q.send(1, lock.Open{TTL: 20}).Session
	for request := range n {
		q.send(1, lock.Acquire{Session: q.session, Request: request + 1, Name: "a", Limit: 1})
	}
	return q
}

func (q *queueOf) send(wall uint64, op lock.Op) lock.Answer {
	a, err := lock.DecodeAnswer(q.Apply(0, lock.Command{Stamp: lock.Stamp{Wall: wall}, Op: op}.Encode()))
	require.NoError(q.t, err)
	return a
}

// unlock ends a turn of one second.
func (q *queueOf) unlock(request uint64) {
	time.Sleep(time.Second) // virtual
	q.send(1, lock.Release{Session: q.session, Request: request})
}

// withdraw withdraws requests, one every 10 ms.
func (q *queueOf) withdraw(requests ...uint64) {
	for _, request := range requests {
		time.Sleep(10 * time.Millisecond) // virtual
		q.send(0, lock.Release{Session: q.session, Request: request})
	}
}

func (q *queueOf) refuses(timeout time.Duration) bool {
	return hasOutcome(q.Query(queueCheck{"a", timeout}.encode()), lock.Busy)
}

func TestMeter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(t, 21)
		q.unlock(1)
		q.unlock(2)
		q.withdraw(21, 20, 19, 18, 17)
		require.False(t, q.refuses(time.Second), "a waiter that leaves in time costs nothing")

		q.withdraw(3) // the holder
		require.False(t, q.refuses(time.Second), "one wasted turn is no overload")

		q.withdraw(4, 5, 6)
		require.True(t, q.refuses(19*time.Second), "10 turns take 10 s, which count twice while nobody is served")
		require.False(t, q.refuses(20*time.Second))

		q.unlock(7)
		require.True(t, q.refuses(8*time.Second), "9 turns take 9 s")
		require.False(t, q.refuses(9*time.Second))

		time.Sleep(time.Minute) // virtual
		require.False(t, q.refuses(8*time.Second), "the holder stays, like a leader")

		q.send(1, lock.Close{Session: q.session})
		require.Empty(t, q.meter.queues)
	})
}

// Grants cross cancellations, before any turn has been measured.
func TestWastedTurnsRefuseNoPatientRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(t, 15)
		q.unlock(1)
		q.withdraw(2, 3, 4, 5)
		require.False(t, q.refuses(time.Hour))
		require.True(t, q.refuses(100*time.Millisecond), "10 waiters take 100 ms, even if all turns are wasted")
	})
}

func TestARetriedUnlockIsNoWastedTurn(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		var down atomic.Bool
		var released, withdrawn atomic.Int64
		var config Config
		config.Intercept(private.Key{}, func(ctx context.Context, command string, next route) (string, error) {
			if down.Load() {
				return "", rsm.ErrNotApplied
			}
			decoded, err := lock.DecodeCommand(command)
			if err != nil {
				return "", err
			}
			if _, is := decoded.Op.(lock.Release); is {
				released.Add(1)
				if isWithdrawal(decoded) {
					withdrawn.Add(1)
				}
			}
			return next(ctx, command)
		})
		client := outside(t, c, config)
		first, second := must(t, client, "a"), must(t, client, "b")
		down.Store(true)
		require.Error(t, first.Unlock(t.Context()))
		require.Error(t, second.Unlock(t.Context()))
		down.Store(false)

		must(t, client, "a")
		must(t, client, "b")
		require.GreaterOrEqual(t, released.Load(), int64(2))
		require.Zero(t, withdrawn.Load())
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

// slowClient runs a test with a client that completes 20 commands a second.
func slowClient(t *testing.T, f func(*testing.T, *replicated.Client)) {
	config := replicatedtest.Config{
		App: func() rsm.StateMachine { return NewService() },
		Change: func(c *replicated.Config) {
			c.Limits = replicated.DefaultLimits
			c.Limits.Outstanding = 2
		},
	}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		for _, node := range []string{"node1", "node2", "node3"} {
			c.Network.Delay("client", node, 100*time.Millisecond, 100*time.Millisecond)
		}
		c.Leader()
		f(t, c.Dial())
	})
}

// burstOfTries tries a busy lock many times at once, and returns the virtual time.
func burstOfTries(t *testing.T, locks *Locks, name string, tries int) time.Duration {
	began := time.Now()
	var burst sync.WaitGroup
	for range tries {
		burst.Go(func() {
			_, err := locks.TryLock(t.Context(), name)
			assert.ErrorIs(t, err, ErrBusy)
		})
	}
	burst.Wait()
	return time.Since(began)
}

func TestASessionOutlastsAQueueThatIsLongerThanItsTTL(t *testing.T) {
	slowClient(t, func(t *testing.T, conn *replicated.Client) {
		locks, err := New(struct{ Log }{conn}, Config{}) // wrapped, so that no relay helps
		require.NoError(t, err)
		held := must(t, locks, "kept")
		require.Greater(t, burstOfTries(t, locks, "kept", 500), 2*defaultTTL)
		require.NoError(t, context.Cause(held.Context()))
		require.NoError(t, held.Unlock(t.Context()))
	})
}

func TestAnAbandonedRequestDoesNotSendABurstThroughTheQueueAgain(t *testing.T) {
	slowClient(t, func(t *testing.T, conn *replicated.Client) {
		locks, err := New(conn, Config{TTL: time.Minute})
		require.NoError(t, err)
		held := must(t, locks, "kept")
		undisturbed := burstOfTries(t, locks, "kept", 100)

		go func() {
			_, err := locks.TryLock(limited(t, 50*time.Millisecond), "kept")
			assert.ErrorIs(t, err, replicated.ErrUnknown)
		}()
		synctest.Wait() // until that request is in flight
		require.Less(t, burstOfTries(t, locks, "kept", 100), undisturbed*5/4)
		require.NoError(t, held.Unlock(t.Context()))
	})
}

//go:build extended

package replicated_test

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// All durations in this file are virtual.

// slowTally takes 10 ms for each command. It is an rsm.ConcurrentReader, because virtual
// time would stand still while a read waits for Apply. It is never restarted.
type slowTally struct {
	tally
	mu sync.Mutex
}

func (*slowTally) ConcurrentReads()              {}
func (*slowTally) Commit([]rsm.Record) error     { return nil }
func (*slowTally) Record(uint32) (string, error) { return "", nil }
func (*slowTally) Sync() error                   { return nil }

func (a *slowTally) ApplyBatch(batch []rsm.Call) error {
	for i, c := range batch {
		batch[i].Result = a.Apply(c.Index, c.Command)
	}
	return nil
}

func (a *slowTally) Apply(index uint64, command string) string {
	time.Sleep(10 * time.Millisecond)
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.tally.Apply(index, command)
}

func (a *slowTally) Query(command string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.tally.Query(command)
}

// Callers follow the advice at ten times the sustainable load. One in five is so impatient
// that its command is often in doubt.
func TestReadAfterUnknownUnderOverload(t *testing.T) {
	for _, name := range []string{"leader", "follower", "client"} {
		t.Run(name, func(t *testing.T) {
			config := replicatedtest.Config{App: func() rsm.StateMachine { return new(slowTally) }}
			replicatedtest.Run(t, config, func(t *testing.T, cluster *replicatedtest.Cluster) {
				c := doubting{cluster, t}
				e := endpoints[name](c)
				c.do(e, "first")
				const seconds, capacity = 4, 100
				var calls sync.WaitGroup
				var succeeded atomic.Int64
				var seen sync.Map
				for i := range 10 * capacity * seconds {
					calls.Go(func() {
						ctx, cancel := context.WithTimeout(t.Context(), time.Second)
						defer cancel()
						if i%5 == 0 { // admission control cannot foresee a cancellation
							time.AfterFunc(time.Duration(1+i%997)*time.Millisecond, cancel)
						}
						command := strconv.Itoa(i)
						_, err := e.Do(ctx, command)
						if err == nil {
							succeeded.Add(1)
						} else if errors.Is(err, replicated.ErrUnknown) {
							count, err := e.count(c.within(time.Second), command)
							assert.NoError(t, err)
							seen.Store(command, count)
						}
					})
					time.Sleep(time.Second / (10 * capacity))
				}
				calls.Wait()
				time.Sleep(time.Minute)

				doubts := 0
				for command, count := range seen.Range {
					doubts++
					require.Equal(t, count, c.count(e, command.(string)), "command %s", command)
				}
				t.Logf("%d calls have succeeded, and %d were in doubt", succeeded.Load(), doubts)
				require.Greater(t, doubts, 10)
				require.Greater(t, succeeded.Load(), int64(capacity*seconds*8/10))
			})
		})
	}
}

// The command in doubt waits at the leader's gate, behind seconds of work of other clients.
func TestFenceOvertakesTheLeadersQueue(t *testing.T) {
	for _, name := range []string{"follower", "client"} {
		t.Run(name, func(t *testing.T) {
			config := replicatedtest.Config{App: func() rsm.StateMachine { return new(slowTally) }}
			replicatedtest.Run(t, config, func(t *testing.T, cluster *replicatedtest.Cluster) {
				c := doubting{cluster, t}
				e := endpoints[name](c)
				c.do(e, "first")
				var others []endpoint
				for range 150 {
					others = append(others, endpoints["client"](c))
					c.do(others[len(others)-1], "registers the session")
				}
				var load sync.WaitGroup
				for _, other := range others {
					load.Go(func() { other.DoBatch(t.Context(), []string{"load", "load"}) })
				}
				time.Sleep(100 * time.Millisecond)

				ctx, cancel := context.WithCancel(t.Context()) // with a deadline, it would be rejected
				time.AfterFunc(100*time.Millisecond, cancel)
				_, unknown := e.Do(ctx, "x")
				require.ErrorIs(t, unknown, replicated.ErrUnknown)
				seen, err := e.count(c.within(time.Second), "x")
				require.NoError(t, err)
				require.Equal(t, "0", seen)

				_, err = replicated.Await(t.Context(), unknown)
				require.ErrorIs(t, err, replicated.ErrNotApplied)
				require.NotErrorIs(t, err, replicated.ErrUnknown)
				load.Wait()
				require.Equal(t, "0", c.finalCount("x"))
			})
		})
	}
}

// The command is on the leader's disk alone, and is committed once the others have room.
func TestReadAfterUnknownOnFullDisks(t *testing.T) {
	for _, name := range []string{"leader", "client"} {
		t.Run(name, func(t *testing.T) {
			runDoubting(t, nil, func(t *testing.T, c doubting) {
				e, leader := endpoints[name](c), c.Leader()
				c.do(e, "first")
				full := []machine.NodeID{leader%3 + 1, (leader+1)%3 + 1}
				for _, id := range full {
					c.Disk(id).Limit(c.Disk(id).Used())
				}
				command := string(make([]byte, 4<<20)) // more than the prepared segments take
				_, err := e.Do(c.within(500*time.Millisecond), command)
				require.ErrorIs(t, err, replicated.ErrUnknown)
				_, err = e.count(c.within(5*time.Second), command)
				require.ErrorIs(t, err, context.DeadlineExceeded)
				require.ErrorContains(t, err, "the read needs a commit")

				for _, id := range full {
					c.Crash(id)
					c.Disk(id).Limit(1 << 40)
					c.Start(id)
				}
				seen := c.count(e, command)
				require.Equal(t, c.finalCount(command), seen)
			})
		})
	}
}

func TestTypedAwait(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return new(account) }}, func(t *testing.T, cluster *replicatedtest.Cluster) {
		c := doubting{cluster, t}
		node := c.Node(c.follower())
		_, err := bookings.Do(t.Context(), node, Booking{Amount: 1})
		require.NoError(t, err)

		c.stall(700 * time.Millisecond)
		_, err = bookings.Do(c.within(100*time.Millisecond), node, Booking{Amount: 5})
		require.ErrorIs(t, err, replicated.ErrUnknown)
		balance, err := bookings.Await(t.Context(), err)
		require.NoError(t, err)
		require.Equal(t, 6, balance)

		c.stall(700 * time.Millisecond)
		results := bookings.DoBatch(c.within(100*time.Millisecond), node, []Booking{{Amount: 2}, {Amount: -100}})
		require.ErrorIs(t, results[0].Err, replicated.ErrUnknown)
		for range 2 { // the second call finds nothing in doubt
			bookings.AwaitBatch(t.Context(), results)
			require.Equal(t, replicated.Result[int]{Value: 8}, results[0])
			require.ErrorIs(t, results[1].Err, errOverdrawn)
		}
	})
}

package session

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// window is that of a new gate.
const window = 32

// manual is a Batcher whose sender blocks until the test takes the batch. A retry succeeds,
// with its sequence number as the result.
type manual struct {
	*Batcher
	batches chan *proposal.Batch
}

func newManual() manual {
	m := manual{batches: make(chan *proposal.Batch)}
	m.Batcher = New(nil, Config{
		Limits: rsm.DefaultLimits, Send: func(_ uint64, b *proposal.Batch) { m.batches <- b },
		Propose: func(_ context.Context, entry string, _ proposal.Priority) (rsm.Outcome, error) {
			c, _ := proposal.Command(entry)
			return rsm.Outcome{Kind: rsm.Applied, Result: fmt.Sprint("alone as ", c.Seq)}, nil
		},
	})
	m.client = m.newRegistration(1)
	return m
}

type response struct {
	result string
	err    error
}

// start makes a call with a timeout, and returns once that is blocked.
func (m manual) start(timeout time.Duration, commands ...string) <-chan response {
	responses := make(chan response, len(commands))
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		m.DoAll(ctx, deadline.Of(ctx), commands, func(_ int, result string, err error) { responses <- response{result, err} })
	}()
	synctest.Wait()
	return responses
}

// echo applies a batch: each command is its own result.
func echo(b *proposal.Batch) {
	var outcomes []rsm.Outcome
	for _, entry := range b.Entries {
		c, _ := proposal.Command(entry)
		outcomes = append(outcomes, rsm.Outcome{Kind: rsm.Applied, Result: c.Data})
	}
	b.Settle(0, outcomes...)
}

func TestCallersShareABatchButNotTheirDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, begun := newManual(), time.Now()
		m.start(time.Hour, "blocks the sender")
		unsent, hasty, patient := m.start(time.Second, "unsent"), m.start(time.Minute, "hasty"), m.start(time.Hour, "patient")
		require.ErrorIs(t, (<-unsent).err, rsm.ErrNotApplied)
		echo(<-m.batches)
		b := <-m.batches
		require.Equal(t, []time.Time{begun.Add(time.Minute), begun.Add(time.Hour)}, b.Deadlines)
		require.ErrorIs(t, (<-hasty).err, rsm.ErrUnknown)
		require.Equal(t, time.Minute, time.Since(begun))
		echo(b)
		require.Equal(t, response{"patient", nil}, <-patient)
		require.Empty(t, m.client.Waiting())
	})
}

func TestABatchTellsCallsWithEqualDeadlinesApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newManual()
		m.start(time.Hour, "blocks the sender")
		m.start(time.Hour, "a", "b")
		m.start(time.Hour, "c")
		m.start(time.Hour, "d", "e")
		echo(<-m.batches)
		b := <-m.batches
		defer echo(b)
		require.Equal(t, []bool{false, true, false, false, true}, b.Continues)
	})
}

func TestEachCommandOfABatchHasItsOwnOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newManual()
		responses := m.start(time.Hour, "a", "b", "c", strings.Repeat("x", proposal.Large))
		(<-m.batches).Settle(0, rsm.Outcome{Kind: rsm.Applied, Result: "a"}, rsm.Outcome{Kind: rsm.Unknown}, proposal.Overloaded)
		require.Equal(t, response{"a", nil}, <-responses)
		require.Equal(t, response{"alone as 2", nil}, <-responses, "a retry keeps its number")
		require.ErrorIs(t, (<-responses).err, admission.ErrOverloaded)
		require.Equal(t, response{"alone as 4", nil}, <-responses)
	})
}

func TestAbandonedCommandsKeepTheirPermitsUntilTheyEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newManual()
		responses := m.start(time.Second, make([]string, window+1)...)
		b := <-m.batches
		for range window {
			require.ErrorIs(t, (<-responses).err, rsm.ErrUnknown)
		}
		require.ErrorIs(t, (<-responses).err, rsm.ErrNotApplied, "it has waited at the gate")
		free := func() int { return m.Gate.PassAll(window, func(int) int { return 0 }).Len() }
		require.Zero(t, free())
		b.Refuse()
		require.Equal(t, window, free())
	})
}

// Cancellations race with every stage, and with the reuse of a caller's memory.
func TestResultsReachTheirOwnCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newManual()
		m.config.Send = func(_ uint64, b *proposal.Batch) { go echo(b) }
		var callers sync.WaitGroup
		for caller := range 2 * window {
			callers.Go(func() {
				for i := range 30 {
					ctx, cancel := context.WithCancel(t.Context())
					if i%3 == 0 {
						go cancel()
					}
					command := fmt.Sprint(caller, i)
					if result, err := m.Do(ctx, deadline.Of(ctx), command); err != nil {
						assert.Zero(t, i%3, err)
					} else if !strings.HasPrefix(result, "alone") {
						assert.Equal(t, command, result)
					}
					cancel()
				}
			})
		}
		callers.Wait()
		synctest.Wait()
		require.Empty(t, m.client.Waiting())
		require.Empty(t, m.queue)
	})
}

func TestOverloadRejectsWholeBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, applying := newManual(), make(chan struct{}, 1)
		m.config.Send = func(_ uint64, b *proposal.Batch) {
			go func() {
				applying <- struct{}{}
				for i := range b.Entries {
					time.Sleep(20 * time.Millisecond) // virtual
					b.Settle(i, rsm.Outcome{Kind: rsm.Applied})
				}
				<-applying
			}()
		}
		var calls []<-chan response
		for range 1000 {
			calls = append(calls, m.start(time.Second, "a", "b"))
			time.Sleep(4*time.Millisecond + time.Microsecond) // virtual
		}
		time.Sleep(5 * time.Second) // virtual: all commands end
		whole := 0
		for _, responses := range calls[500:] {
			if first, second := <-responses, <-responses; first.err == nil && second.err == nil {
				whole++
			}
		}
		require.Greater(t, whole, 40, "of the 50 that fit into 2 s")
	})
}

package group_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// slow is a diary whose Enlist takes time.
type slow struct {
	*diary
	cost time.Duration
}

func (s slow) Enlist(t twopc.Txn, work string) (string, error) {
	time.Sleep(s.cost)
	return s.diary.Enlist(t, work)
}

// transact runs a whole transaction at node 1.
func (c *cluster) transact(timeout time.Duration, participants ...machine.NodeID) error {
	ctx, cancel := context.WithTimeout(c.Context(), timeout)
	defer cancel()
	txn, err := c.at[1].Begin(ctx)
	if err != nil {
		return err
	}
	for _, id := range participants {
		if _, err := txn.Enlist(ctx, id, "a"); err != nil {
			return err
		}
	}
	return txn.Commit(ctx)
}

// Transactions enlist in both orders, so new ones compete with those in progress.
func TestGoodputUnderOverload(t *testing.T) {
	// The managers can serve warmUp transactions in 4 s, and capacity in the next 5 s.
	const cost, warmUp, capacity = 50 * time.Millisecond, 80, 100
	run(t, false, func(c *cluster) {
		c.restartWith(2, slow{c.at[2].diary, cost})
		c.restartWith(3, slow{c.at[3].diary, cost})
		var committed, rejected atomic.Int32
		var all sync.WaitGroup
		for i := range machine.NodeID(10 * (warmUp + capacity)) {
			all.Go(func() {
				if err := c.transact(2*time.Second, 2+i%2, 3-i%2); err == nil && i >= 10*warmUp {
					committed.Add(1)
				} else if errors.Is(err, admission.ErrOverloaded) && errors.Is(err, twopc.ErrAborted) {
					rejected.Add(1)
				}
			})
			time.Sleep(cost / 10)
		}
		all.Wait()
		c.Log(committed.Load(), "committed,", rejected.Load(), "rejected")
		require.Greater(c, int(committed.Load()), capacity*8/10)
		require.Greater(c, int(rejected.Load()), 5*capacity)
		require.NoError(c, c.transact(time.Second, 2, 3))
		c.requireIdle(3 * time.Second)
	})
}

func TestNoWorkForCallersThatHaveGone(t *testing.T) {
	run(t, false, func(c *cluster) {
		c.restartWith(2, slow{c.at[2].diary, time.Second})
		for range 5 {
			require.ErrorIs(c, c.transact(5*hop, 2), context.DeadlineExceeded)
		}
		c.requireIdle(8 * time.Second)
		c.requireCalls(2, "enlist a", "abort", "forget")
	})
}

func TestIdleClientsAndDeadParticipantsBlockNoOthers(t *testing.T) {
	run(t, false, func(c *cluster) {
		c.crash(3)
		var all sync.WaitGroup
		defer all.Wait()
		for range 50 {
			c.begin(2)
			all.Go(func() { _ = c.transact(5*time.Second, 2, 3) }) // it times out
		}
		require.NoError(c, c.transact(10*hop, 2))
	})
}

func TestABurstThatFitsItsDeadlinesIsServed(t *testing.T) {
	run(t, false, func(c *cluster) {
		c.restartWith(2, slow{c.at[2].diary, 5 * hop})
		errs := make([]error, 100)
		var all sync.WaitGroup
		for i := range errs {
			all.Go(func() { errs[i] = c.transact(6*time.Second, 2, 3) })
			time.Sleep(hop)
		}
		all.Wait()
		require.NoError(c, errors.Join(errs...))
	})
}

func TestLostWorkDoesNotBlockARestartedParticipant(t *testing.T) {
	run(t, false, func(c *cluster) {
		var all sync.WaitGroup
		defer all.Wait()
		for range 40 {
			all.Go(func() { _ = c.transact(time.Minute, 2) }) // most time out
		}
		time.Sleep(hop / 2)
		c.crash(2)
		c.start(2)
		time.Sleep(5 * time.Second) // until they are connected
		require.NoError(c, c.transact(time.Second, 2))
	})
}

func TestShutdownWaitsForQueuedCommits(t *testing.T) {
	run(t, false, func(c *cluster) {
		var txns []*group.Txn
		for range 50 {
			txns = append(txns, c.begin(2))
		}
		errs := make([]error, len(txns))
		var all sync.WaitGroup
		for i, txn := range txns {
			all.Go(func() { errs[i] = txn.Commit(c.Context()) })
		}
		time.Sleep(hop / 2)
		require.NoError(c, c.at[1].Shutdown(c.Context()))
		all.Wait()
		require.NoError(c, errors.Join(errs...))
	})
}

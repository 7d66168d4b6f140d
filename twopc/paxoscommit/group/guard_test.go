package group_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// buggy is a diary with a fault. Enlist has it after taking its lock.
type buggy struct {
	*diary
	*faulty.Fault
}

func (b buggy) Enlist(t twopc.Txn, work string) (string, error) {
	defer b.In("Enlist")
	return b.diary.Enlist(t, work)
}

func (b buggy) Restore(t twopc.Txn, work string) error {
	b.In("Restore")
	return b.diary.Restore(t, work)
}

func (b buggy) Commit(t twopc.Txn, work string) error {
	b.In("Commit")
	return b.diary.Commit(t, work)
}

func (b buggy) Abort(t twopc.Txn) error {
	b.In("Abort")
	return b.diary.Abort(t)
}

func (b buggy) Forget(t twopc.Txn) {
	b.In("Forget")
	b.diary.Forget(t)
}

// buggyDatabase is a DurableManager, whose errors would be retried.
type buggyDatabase struct{ buggy }

func (b buggyDatabase) Branches() ([]twopc.Txn, error) {
	b.In("Branches")
	return database{b.diary}.Branches()
}

// provoke makes node 2 call a method of its manager.
func (c *cluster) provoke(method string) {
	txn := c.begin()
	_, err := txn.Enlist(c.Context(), 2, "a")
	switch method {
	case "Enlist":
		requireKind(c, err, twopc.ErrNotApplied, "enlist at node 2")
	case "Abort":
		_, err = txn.Enlist(c.Context(), 3, "no")
		requireKind(c, err, twopc.ErrNotApplied, "the manager says no")
	default:
		require.NoError(c, txn.Commit(c.Context()))
	}
	time.Sleep(10 * time.Second)
}

func TestAPanicInEnlistAbortsTheTransaction(t *testing.T) {
	log := logtest.Default(t)
	run(t, false, func(c *cluster) {
		m := buggy{c.at[2].diary, &faulty.Fault{}}
		c.restartWith(2, m)
		m.Panic("Enlist")
		for range 2 {
			_, err := c.begin(3).Enlist(c.Context(), 2, "a")
			requireKind(c, err, twopc.ErrNotApplied, "the application's Manager.Enlist panicked: "+faulty.Value)
		}
		c.requireIdle(5 * time.Second)
		require.Len(c, log.Lines("Manager.Enlist panicked", "faulty.go"), 1)
		m.Repair()
		require.NoError(c, c.begin(2).Commit(c.Context()))
	})
}

func TestOtherPanicsOfAManagerStopItsNode(t *testing.T) {
	logtest.Default(t) // to keep the stacks out of the output
	for _, method := range []string{"Commit", "Abort", "Forget", "Restore", "Branches"} {
		t.Run(method, func(t *testing.T) {
			run(t, false, func(c *cluster) {
				m := buggyDatabase{buggy{c.at[2].diary, &faulty.Fault{}}}
				var err error
				if method == "Restore" || method == "Branches" {
					c.doubt()
					c.crash(2)
					c.at[2].Close()
					m.Panic(method)
					_, err = group.Start(c.open(2), group.Config{ID: 7, Manager: m})
				} else {
					c.restartWith(2, m)
					m.Panic(method)
					c.provoke(method)
					err = c.at[2].Err()
				}
				require.ErrorContains(c, err, "Manager."+method+" panicked: "+faulty.Value)
				require.ErrorContains(c, err, "faulty.go")
				m.Repair()
				c.restartWith(2, m)
				c.requireIdle(30 * time.Second)
			})
		})
	}
}

func TestAManagerThatBlocksIsNamed(t *testing.T) {
	for _, method := range []string{"Enlist", "Commit", "Abort", "Forget"} {
		t.Run(method, func(t *testing.T) {
			run(t, false, func(c *cluster) {
				m := buggy{c.at[2].diary, &faulty.Fault{}}
				defer m.Repair()
				c.restartWith(2, m)
				m.Block(method)
				c.provoke(method)
				require.NoError(c, c.begin(1, 3).Commit(c.Context()))

				want := "the application's Manager." + method + " has not returned"
				health := c.at[2].Health(c.Context())
				require.False(c, health.Ready)
				require.Contains(c, health.Problems[0], want)
				ctx, cancel := context.WithTimeout(c.Context(), time.Second)
				defer cancel()
				require.ErrorContains(c, c.at[2].Shutdown(ctx), want)
				m.Repair()
				require.NoError(c, c.at[2].Shutdown(c.Context()))
			})
		})
	}
}

func TestStartWaitsForItsManager(t *testing.T) {
	for _, method := range []string{"Restore", "Branches"} {
		run(t, false, func(c *cluster) {
			m := buggyDatabase{buggy{c.at[2].diary, &faulty.Fault{}}}
			c.doubt()
			c.crash(2)
			c.at[2].Close()
			m.Block(method)
			repaired := time.Now().Add(time.Minute)
			time.AfterFunc(time.Until(repaired), m.Repair)
			_, err := group.Start(c.open(2), group.Config{ID: 7, Manager: m})
			require.NoError(c, err)
			require.False(c, time.Now().Before(repaired), method) // in virtual time
		})
	}
}

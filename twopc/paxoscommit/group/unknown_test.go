package group_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// These tests follow the advice for ErrUnknown in the package comment.

// journal is a manager with one lock. It appends the work of each transaction
// to a list, and Enlist reports whether the list has that work already. The
// tests never restart its node.
type journal struct {
	mu      sync.Mutex
	holder  twopc.Txn
	entries []string
	// commitTime is how long its disk takes for a commit.
	commitTime time.Duration
}

const duplicate = "duplicate"

func (j *journal) Enlist(t twopc.Txn, work string) (string, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.holder != (twopc.Txn{}) {
		return "", errors.New("the journal is locked")
	}
	j.holder = t
	if slices.Contains(j.entries, work) {
		return duplicate, nil
	}
	return "", nil
}

func (j *journal) Commit(t twopc.Txn, work string) error {
	time.Sleep(j.commitTime)
	j.mu.Lock()
	j.entries = append(j.entries, work)
	j.mu.Unlock()
	return j.Abort(t)
}

func (j *journal) Abort(t twopc.Txn) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.holder == t {
		j.holder = twopc.Txn{}
	}
	return nil
}

func (j *journal) Restore(twopc.Txn, string) error { return errors.New("unexpected restart") }
func (j *journal) Forget(twopc.Txn)                {}

func (j *journal) read() []string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.entries)
}

// keepJournals restarts nodes 2 and 3 with journals as their managers.
func (c *cluster) keepJournals(commitTime time.Duration) (journals []*journal) {
	for _, id := range []machine.NodeID{2, 3} {
		require.NoError(c, c.at[id].host.Close())
		j := &journal{commitTime: commitTime}
		var err error
		c.at[id].Node, err = group.Start(c.open(id), group.Config{ID: 7, Manager: j})
		require.NoError(c, err)
		journals = append(journals, j)
	}
	time.Sleep(5 * time.Second) // virtual: the peers connect
	return journals
}

func (c *cluster) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(c.Context(), d)
	c.Cleanup(cancel)
	return ctx
}

// record appends a request's ID to both journals, unless they have it already.
func record(ctx context.Context, at *group.Node, id string) error {
	txn, err := at.Begin(ctx)
	if err != nil {
		return err
	}
	defer txn.Abort()
	for _, participant := range []machine.NodeID{2, 3} {
		answer, err := txn.Enlist(ctx, participant, id)
		if err != nil || answer == duplicate {
			return err
		}
	}
	return txn.Commit(ctx)
}

// recordEventually repeats record at node 2 until it succeeds.
func (c *cluster) recordEventually(id string) {
	ctx := c.within(10 * time.Minute)
	for record(ctx, c.at[2].Node, id) != nil {
		require.NoError(c, ctx.Err())
		time.Sleep(100 * time.Millisecond)
	}
}

// requireOnce checks the journals, once every timer has run out.
func (c *cluster) requireOnce(journals []*journal) {
	time.Sleep(5 * time.Minute)
	for _, j := range journals {
		require.Equal(c, []string{"a"}, j.read())
	}
}

// An outage makes the Commit of a transaction of node 1 fail with ErrUnknown.
type outage struct {
	name   string
	before func(c *cluster)
	after  func(c *cluster)
}

func stall(d time.Duration, ids ...machine.NodeID) func(*cluster) {
	return func(c *cluster) {
		for _, id := range ids {
			c.at[id].disk.Stall("*.wal")
			time.AfterFunc(d, c.at[id].disk.Resume)
		}
	}
}

func loseCoordinator(c *cluster) { c.crash(1) }
func nothing(*cluster)           {}

var outages = []outage{
	{name: "slow disk of the coordinator", before: stall(3*time.Second, 1), after: nothing},
	{name: "slow disks of the participants", before: stall(3*time.Second, 2, 3), after: nothing},
	{name: "slow disks without a takeover", before: stall(100*time.Millisecond, 2, 3), after: nothing},
	{name: "coordinator lost before it votes", before: stall(3*time.Second, 1), after: loseCoordinator},
	{name: "coordinator lost after it votes", before: nothing, after: loseCoordinator},
}

// doubtAfter leaves the request "a" in doubt.
func (c *cluster) doubtAfter(o outage) twopc.Txn {
	txn, err := c.at[1].Begin(c.Context())
	require.NoError(c, err)
	for _, id := range []machine.NodeID{2, 3} {
		_, err := txn.Enlist(c.Context(), id, "a")
		require.NoError(c, err)
	}
	o.before(c)
	requireKind(c, txn.Commit(c.within(hop+hop/2)), twopc.ErrUnknown, "resolve it at any node")
	o.after(c)
	return txn.ID()
}

func inEachOutage(t *testing.T, test func(c *cluster, o outage)) {
	for _, o := range outages {
		t.Run(o.name, func(t *testing.T) {
			run(t, false, func(c *cluster) { test(c, o) })
		})
	}
}

func TestResolveSettlesAnUnknownCommit(t *testing.T) {
	commits := 0
	inEachOutage(t, func(c *cluster, o outage) {
		journals := c.keepJournals(0)
		id := c.doubtAfter(o)
		time.Sleep(hop) // votes that were sent arrive

		err := c.at[2].Resolve(c.within(time.Minute), id)
		time.Sleep(time.Minute)
		if err == nil {
			commits++
		} else {
			require.ErrorIs(c, err, twopc.ErrAborted)
			require.Empty(c, journals[0].read())
			require.NoError(c, record(c.within(time.Minute), c.at[2].Node, "a"))
		}
		c.requireOnce(journals)
	})
	require.NotZero(t, commits, "no outage ends in a commit")
	require.Less(t, commits, len(outages), "no outage ends in an abort")
}

func TestARetryWithARequestIDTakesEffectOnce(t *testing.T) {
	inEachOutage(t, func(c *cluster, o outage) {
		journals := c.keepJournals(0)
		c.doubtAfter(o)
		c.recordEventually("a")
		c.requireOnce(journals)
	})
}

// The nodes forget a commit once it is in the participants' logs, which can be
// long before the managers have applied it.
func TestOnlyAReadUnderTheLocksSettlesAForgottenCommit(t *testing.T) {
	run(t, false, func(c *cluster) {
		journals := c.keepJournals(20 * time.Second)
		id := c.doubtAfter(outage{before: nothing, after: nothing}) // only the deadline is too short
		time.Sleep(10 * time.Second)
		c.crash(1)
		c.start(1)

		for _, m := range c.at {
			requireKind(c, m.Resolve(c.within(time.Second), id), twopc.ErrUnknown, "in a transaction that takes the same locks")
		}
		require.Empty(c, journals[0].read(), "a read without the locks misses the commit")
		c.recordEventually("a")
		c.requireOnce(journals)
	})
}

package group_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// diary is a manager that notes its calls. It refuses the work "no", answers
// "long" with too much, and cannot commit while it is broken.
type diary struct {
	mu     sync.Mutex
	calls  []string
	locks  map[twopc.Txn]bool
	broken bool
}

func (d *diary) note(t twopc.Txn, locked bool, call string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.broken && strings.HasPrefix(call, "commit") {
		return errors.New("the disk is broken")
	}
	d.calls = append(d.calls, call)
	if d.locks[t] = locked; !locked {
		delete(d.locks, t)
	}
	return nil
}

func (d *diary) Enlist(t twopc.Txn, work string) (string, error) {
	answer := "did " + work[:min(len(work), 10)]
	switch work {
	case "no":
		return "", errors.New("the manager says no")
	case "long":
		answer = strings.Repeat("x", group.MaxWork+1)
	}
	return answer, d.note(t, true, "enlist "+work)
}
func (d *diary) Restore(t twopc.Txn, work string) error { return d.note(t, true, "restore "+work) }
func (d *diary) Commit(t twopc.Txn, work string) error  { return d.note(t, false, "commit "+work) }
func (d *diary) Abort(t twopc.Txn) error                { return d.note(t, false, "abort") }
func (d *diary) Forget(t twopc.Txn)                     { _ = d.note(t, false, "forget") }

func (d *diary) read() (calls []string, locks int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.calls), len(d.locks)
}

type member struct {
	*group.Node
	*diary
	disk *disktest.Disk
	host *host.Host
}

// cluster has three nodes in virtual time. A message takes 10 ms.
type cluster struct {
	*testing.T
	network *transporttest.Net
	dynamic bool
	at      map[machine.NodeID]*member
}

const hop = 10 * time.Millisecond

var peers = map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1"}

func name(id machine.NodeID) string { return fmt.Sprint("node", id) }

func run(t *testing.T, dynamic bool, test func(c *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t, transporttest.NewLocal(1), dynamic, map[machine.NodeID]*member{}}
		for _, id := range slices.Sorted(maps.Keys(peers)) {
			c.at[id] = &member{disk: disktest.New(uint64(id))}
			c.start(id)
			for other := range peers {
				c.network.Delay(name(id), name(other), hop, hop)
			}
		}
		defer func() {
			for _, m := range c.at {
				_ = m.host.Close() // some have crashed
			}
		}()
		time.Sleep(time.Second) // until they are connected
		test(c)
	})
}

func (c *cluster) open(id machine.NodeID) *host.Host {
	h, err := host.Open(host.Config{
		ID: id, Cluster: "test", Listen: peers[id], Peers: peers, Dynamic: c.dynamic, SegmentBytes: 64 << 10,
		Folder: c.at[id].disk.Folder(), Network: c.network.Host(name(id)),
	})
	require.NoError(c, err)
	c.at[id].host = h
	return h
}

func (c *cluster) start(id machine.NodeID) {
	m := c.at[id]
	m.diary = &diary{locks: map[twopc.Txn]bool{}}
	var err error
	m.Node, err = group.Start(c.open(id), group.Config{ID: 7, Manager: m.diary})
	require.NoError(c, err)
}

func (c *cluster) crash(id machine.NodeID) {
	c.network.Crash(name(id))
	c.at[id].disk.Crash()
	_ = c.at[id].host.Close() // its disk is gone
}

// begin begins a transaction at node 1, with the work "a" at the participants.
func (c *cluster) begin(participants ...machine.NodeID) *group.Txn {
	txn, err := c.at[1].Begin(c.Context())
	require.NoError(c, err)
	for _, id := range participants {
		answer, err := txn.Enlist(c.Context(), id, "a")
		require.NoError(c, err)
		require.Equal(c, "did a", answer)
	}
	return txn
}

// doubt asks to commit at 2 and 3, and returns when both have just voted.
func (c *cluster) doubt() *group.Txn {
	txn := c.begin(2, 3)
	ctx, cancel := context.WithTimeout(c.Context(), hop+hop/2)
	defer cancel()
	requireKind(c, txn.Commit(ctx), twopc.ErrUnknown, "resolve it at any node")
	return txn
}

func (c *cluster) requireCalls(id machine.NodeID, want ...string) {
	c.Helper()
	calls, _ := c.at[id].read()
	require.Equal(c, want, calls, "node %d", id)
}

// requireIdle requires that no node keeps anything after some time.
func (c *cluster) requireIdle(after time.Duration) {
	c.Helper()
	time.Sleep(after)
	for id, m := range c.at {
		kept, err := m.Kept(c.Context())
		require.NoError(c, err)
		_, locks := m.read()
		require.Zero(c, kept+locks, "node %d", id)
	}
}

func requireKind(t require.TestingT, err, want error, text string) {
	require.ErrorContains(t, err, text)
	for _, kind := range []error{twopc.ErrNotApplied, twopc.ErrCommitted, twopc.ErrUnknown} {
		require.Equal(t, errors.Is(kind, want), errors.Is(err, kind), "%v is %v", err, kind)
	}
}

func TestCommit(t *testing.T) {
	for _, dynamic := range []bool{false, true} {
		run(t, dynamic, func(c *cluster) {
			txn := c.begin(1, 2)
			require.NoError(c, txn.Commit(c.Context()))
			require.NoError(c, c.at[3].Resolve(c.Context(), txn.ID()))
			txn.Abort()
			_, err := txn.Enlist(c.Context(), 3, "late")
			requireKind(c, err, twopc.ErrUnknown, "takes no more branches")
			c.requireIdle(3 * time.Second)
			require.NoError(c, txn.Commit(c.Context()), "the coordinator remembers")
			requireKind(c, c.at[3].Resolve(c.Context(), txn.ID()), twopc.ErrUnknown, "no longer knows")
			c.requireCalls(1, "enlist a", "commit a", "forget")
			c.requireCalls(2, "enlist a", "commit a", "forget")
			c.requireCalls(3)
		})
	}
}

func TestParticipantsCommitWithoutTheirCoordinator(t *testing.T) {
	run(t, false, func(c *cluster) {
		txn := c.doubt()
		c.crash(1)
		time.Sleep(2 * time.Second)
		c.requireCalls(2, "enlist a", "commit a", "forget")
		c.requireCalls(3, "enlist a", "commit a", "forget")
		require.NoError(c, c.at[2].Resolve(c.Context(), txn.ID()))
		c.start(1)
		c.requireIdle(time.Minute)
	})
}

func TestLocksAreRestoredBeforeStartReturns(t *testing.T) {
	run(t, false, func(c *cluster) {
		c.doubt()
		time.Sleep(hop) // the votes arrive
		c.crash(2)
		_, err := group.Start(c.open(2), group.Config{ID: 7})
		require.ErrorContains(c, err, "has 1 branches in its log, but Config.Manager is nil")
		require.NoError(c, c.at[2].host.Close())
		c.start(2)
		c.requireCalls(2, "restore a")
		c.requireIdle(time.Minute)
		c.requireCalls(2, "restore a", "commit a", "forget")
	})
}

func TestShutdownAbortsOnlyBranchesThatHaveNotVoted(t *testing.T) {
	run(t, false, func(c *cluster) {
		unvoted := c.begin(2)
		c.doubt()
		require.NoError(c, c.at[2].Shutdown(c.Context()))
		require.NoError(c, c.at[2].Shutdown(c.Context()))
		c.requireCalls(2, "enlist a", "enlist a", "abort", "forget")
		require.NotContains(c, c.at[2].locks, unvoted.ID())
		require.NoError(c, c.at[2].host.Close())
		c.start(2)
		require.ErrorIs(c, unvoted.Commit(c.Context()), twopc.ErrAborted)
		c.requireIdle(time.Minute)
		c.requireCalls(2, "restore a", "commit a", "forget")
	})
}

func TestResolveDoesNotCallAForgottenCommitAborted(t *testing.T) {
	run(t, false, func(c *cluster) {
		txn := c.begin(2)
		require.NoError(c, txn.Commit(c.Context()))
		c.requireIdle(3 * time.Second)
		c.crash(1)
		c.start(1)
		err := c.at[1].Resolve(c.Context(), txn.ID())
		requireKind(c, err, twopc.ErrUnknown, "read what it would have changed")
		require.NotContains(c, err.Error(), "aborted")
	})
}

func TestWithoutAMajorityNothingIsDecided(t *testing.T) {
	run(t, false, func(c *cluster) {
		txn := c.begin(1)
		c.crash(2)
		c.crash(3)
		ctx, cancel := context.WithTimeout(c.Context(), time.Minute)
		defer cancel()
		requireKind(c, txn.Commit(ctx), twopc.ErrUnknown, "deadline exceeded")
		c.requireCalls(1, "enlist a")
		c.start(3)
		require.NoError(c, c.at[1].Resolve(c.Context(), txn.ID()), "it shares the request that still waits")
	})
}

func TestAManagerThatFailsStopsItsHostAndIsToldAgain(t *testing.T) {
	run(t, false, func(c *cluster) {
		c.at[2].broken = true
		require.NoError(c, c.begin(2).Commit(c.Context()))
		<-c.at[2].host.Done()
		require.ErrorContains(c, c.at[2].host.Err(), "the disk is broken")
		c.at[2].Close()
		_, err := c.at[2].Begin(c.Context())
		requireKind(c, err, twopc.ErrNotApplied, "the disk is broken")
		_ = c.at[2].host.Close() // it has failed
		c.start(2)
		c.requireIdle(time.Minute)
		c.requireCalls(2, "commit a", "forget")
	})
}

func TestAFailedEnlistAbortsAtOnce(t *testing.T) {
	run(t, false, func(c *cluster) {
		for _, bad := range []struct {
			at         machine.NodeID
			work, want string
		}{
			{3, "no", "the manager says no"}, {9, "a", "expected one of the nodes [1 2 3]"}, {2, "a", "already has a branch"},
			{3, strings.Repeat("x", group.MaxWork+1), "the work has 1048577 bytes"}, {3, "long", "the result has 1048577 bytes"},
		} {
			txn := c.begin(1, 2)
			_, err := txn.Enlist(c.Context(), bad.at, bad.work)
			requireKind(c, err, twopc.ErrNotApplied, bad.want)
			require.ErrorIs(c, txn.Commit(c.Context()), twopc.ErrAborted)
			c.requireIdle(5 * hop)
		}
		requireKind(c, c.begin().Commit(c.Context()), twopc.ErrNotApplied, "without any branch")

		txn := c.begin(1)
		go func() {
			_, err := txn.Enlist(c.Context(), 2, "a")
			assert.ErrorIs(c, err, twopc.ErrAborted)
		}()
		synctest.Wait()
		requireKind(c, txn.Commit(c.Context()), twopc.ErrNotApplied, "before Enlist returned")
		c.requireIdle(5 * hop)
	})
}

// Resolve says "run it again", so the transaction must not commit afterwards.
func TestResolveAbortsWhatIsNotAskedToCommit(t *testing.T) {
	run(t, false, func(c *cluster) {
		for _, at := range []machine.NodeID{1, 2, 3} {
			txn := c.begin(1, 2)
			requireKind(c, c.at[at].Resolve(c.Context(), txn.ID()), twopc.ErrNotApplied, "")
			require.ErrorIs(c, txn.Commit(c.Context()), twopc.ErrAborted, "resolved at node %d", at)
			c.requireIdle(3 * time.Second)
		}
	})
}

func TestTimeouts(t *testing.T) {
	run(t, false, func(c *cluster) {
		slow := c.begin(2)
		c.requireIdle(11 * time.Second)
		requireKind(c, slow.Commit(c.Context()), twopc.ErrNotApplied, "aborted")
		c.crash(3)
		_, err := c.begin().Enlist(c.Context(), 3, "a")
		requireKind(c, err, twopc.ErrNotApplied, "no response within TransactionTimeout")
	})
}

func TestWrongStarts(t *testing.T) {
	run(t, false, func(c *cluster) {
		_, err := group.Start(c.at[1].host, group.Config{ID: 7})
		require.ErrorIs(c, err, host.ErrRunning)
		_, err = group.Start(c.at[1].host, group.Config{Acceptors: []machine.NodeID{4}})
		require.ErrorContains(c, err, "not all among the nodes")
		bare, err := group.Start(c.at[1].host, group.Config{})
		require.NoError(c, err)
		_, err = group.Start(c.at[2].host, group.Config{}) // Begin needs a majority once
		require.NoError(c, err)
		txn, err := bare.Begin(c.Context())
		require.NoError(c, err)
		_, err = txn.Enlist(c.Context(), 1, "a")
		requireKind(c, err, twopc.ErrNotApplied, "no resource manager")
		require.ErrorIs(c, bare.Resolve(c.Context(), twopc.Txn{}), twopc.ErrRefused)
	})
}

// Node 3 is down, and the others commit far more than their logs hold.
func TestStateAndLogAreBounded(t *testing.T) {
	const clients, each, workBytes = 20, 30, 4 << 10
	run(t, false, func(c *cluster) {
		c.crash(3)
		delete(c.at, 3)
		var all sync.WaitGroup
		for i := range clients {
			all.Go(func() {
				for range each {
					txn, err := c.at[machine.NodeID(1+i%2)].Begin(c.Context())
					if err != nil {
						c.Error(err)
						return
					}
					_, one := txn.Enlist(c.Context(), 1, strings.Repeat("x", workBytes))
					_, two := txn.Enlist(c.Context(), 2, "b")
					assert.NoError(c, errors.Join(one, two, txn.Commit(c.Context())))
				}
			})
		}
		all.Wait()
		c.requireIdle(3 * time.Second)
		calls, _ := c.at[2].read()
		require.Len(c, calls, 3*clients*each)
		require.Less(c, c.at[1].disk.Used(), int64(clients*each*workBytes/2))
	})
}

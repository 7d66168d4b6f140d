//go:build extended

package replicatedtest_test

import (
	"context"
	"errors"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// lastIndex is an application whose state is the index of its last command.
type lastIndex struct{ index uint64 }

func (a *lastIndex) Apply(index uint64, command string) string {
	a.index = index
	if command == "panic" {
		panic(command)
	}
	return ""
}
func (*lastIndex) Snapshot() io.WriterTo   { return rsm.FailedSnapshot(errors.ErrUnsupported) }
func (*lastIndex) Restore(io.Reader) error { return errors.ErrUnsupported }

var lastIndexes = replicatedtest.Config{App: func() rsm.StateMachine { return new(lastIndex) }}

// isolatedDatabase is a database that is an rsm.ConcurrentReader.
type isolatedDatabase struct{ *database }

func (isolatedDatabase) ConcurrentReads() {}

// withinAMinute returns a context that ends after a minute of virtual time.
func withinAMinute(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func staleIndex(t *testing.T, n *replicated.Node) uint64 {
	t.Helper()
	index, err := n.ReadStale(withinAMinute(t), func() {})
	require.NoError(t, err)
	return index
}

// waitInBackground returns the result of a WaitForChange, once that is waiting.
func waitInBackground(t *testing.T, n *replicated.Node) <-chan error {
	t.Helper()
	index := staleIndex(t, n)
	result := make(chan error, 1)
	go func() { result <- n.WaitForChange(t.Context(), index) }()
	time.Sleep(time.Second) // virtual
	require.Empty(t, result, "nothing has changed")
	return result
}

func requireNoLocalRead(t *testing.T, n *replicated.Node, want error) {
	t.Helper()
	_, err := n.ReadStale(withinAMinute(t), func() { t.Error("the state was read") })
	require.ErrorIs(t, err, want)
	require.ErrorIs(t, n.WaitForChange(withinAMinute(t), 0), want)
}

func TestReadStaleNeedsNoQuorum(t *testing.T) {
	replicatedtest.Run(t, lastIndexes, func(t *testing.T, c *replicatedtest.Cluster) {
		count(t, c.Node(1), 3, "")
		lonely := c.Leader()%3 + 1
		app := c.App(lonely).(*lastIndex)
		c.Isolate(lonely)
		changed := waitInBackground(t, c.Node(lonely))
		count(t, c.Node(c.Leader()), 1, "")

		var seen uint64
		index, err := c.Node(lonely).ReadStale(t.Context(), func() { seen = app.index })
		require.NoError(t, err)
		require.NotZero(t, index)
		require.Equal(t, seen, index)
		require.Less(t, index, staleIndex(t, c.Node(c.Leader())))
		require.NoError(t, c.Node(lonely).WaitForChange(t.Context(), index-1))
		require.ErrorIs(t, c.Node(lonely).WaitForChange(withinAMinute(t), index), context.DeadlineExceeded)

		require.Empty(t, changed)
		c.Rejoin(lonely)
		require.NoError(t, <-changed)
	})
}

// Both the open transaction and the last commit must be at the returned index. All
// loops together must cause no commit.
func TestLocalReadLoopsAreExactAndKeepCommitDelay(t *testing.T) {
	const (
		delay    = 50 * time.Millisecond
		commands = 300
		loops    = 20
	)
	for name, wrap := range map[string]func(*database) rsm.StateMachine{
		"Batcher":          func(d *database) rsm.StateMachine { return struct{ rsm.Batcher }{d} },
		"Persistent":       func(d *database) rsm.StateMachine { return d },
		"ConcurrentReader": func(d *database) rsm.StateMachine { return isolatedDatabase{d} },
	} {
		t.Run(name, func(t *testing.T) {
			db := new(database)
			app := wrap(db)
			_, persistent := app.(rsm.Persistent)
			replicatedtest.Run(t, replicatedtest.Config{
				Nodes:  1,
				App:    func() rsm.StateMachine { return app },
				Change: func(c *replicated.Config) { c.CommitDelay = delay },
			}, func(t *testing.T, c *replicatedtest.Cluster) {
				n := c.Node(1)
				count(t, n, 1, "")
				otherEntries := int(staleIndex(t, n)) - 1
				commits, begun := db.get(&db.commits), time.Now()

				ctx := withinAMinute(t)
				var all sync.WaitGroup
				for i := range loops {
					all.Go(func() {
						for {
							var open, committed int
							index, err := n.ReadStale(ctx, func() {
								open, committed = db.get(&db.open), db.get(&db.committed.count)
							})
							if !assert.NoError(t, err) { //nolint:testifylint // require must not be used outside the test's goroutine
								return
							}
							assert.Equal(t, int(index)-otherEntries, open)
							if persistent {
								assert.Equal(t, open, committed)
							}
							if open == 1+commands {
								return
							}
							assert.NoError(t, n.WaitForChange(ctx, index))  //nolint:testifylint // as above
							time.Sleep(time.Duration(i) * time.Millisecond) // into the next transaction
						}
					})
				}
				for range commands {
					_, err := n.Do(ctx, "")
					require.NoError(t, err)
					time.Sleep(time.Millisecond)
				}
				all.Wait()
				require.LessOrEqual(t, db.get(&db.commits)-commits, int(time.Since(begun)/delay), "in virtual time")
			})
		})
	}
}

func TestTheStaleIndexStartsAnewAfterARestart(t *testing.T) {
	replicatedtest.Run(t, lastIndexes, func(t *testing.T, c *replicatedtest.Cluster) {
		count(t, c.Node(1), 3, "")
		before := staleIndex(t, c.Node(2))
		c.Isolate(2)
		c.Crash(2)
		c.Start(2)
		require.Zero(t, staleIndex(t, c.Node(2)))

		c.Rejoin(2)
		require.NoError(t, c.Node(2).WaitForChange(withinAMinute(t), before-1))
		require.GreaterOrEqual(t, staleIndex(t, c.Node(2)), before)
	})
}

func TestADatabaseIsReadAfterARestartWithoutAQuorum(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, _ databases) {
		count(t, c.Node(1), 3, "")
		before := staleIndex(t, c.Node(2))
		for id := range machine.NodeID(3) {
			c.Crash(id + 1)
		}
		c.Start(2)
		require.Equal(t, before, staleIndex(t, c.Node(2)))
		require.NoError(t, c.Node(2).WaitForChange(withinAMinute(t), before-1))
	})
}

func TestALostDatabaseIsNotReadUntilItIsRefetched(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		count(t, c.Node(1), 2, pad)
		c.Isolate(3)
		c.Crash(3)
		all[3] = new(database)
		c.Start(3)
		requireNoLocalRead(t, c.Node(3), context.DeadlineExceeded)
		_, err := c.Node(3).ReadStale(withinAMinute(t), t.Fail)
		require.ErrorContains(t, err, "database is unusable")

		c.Rejoin(3)
		seen := 0
		_, err = c.Node(3).ReadStale(withinAMinute(t), func() { seen = all[3].get(&all[3].committed.count) })
		require.NoError(t, err)
		require.Equal(t, 2, seen)
	})
}

func TestAWitnessRefusesLocalReads(t *testing.T) {
	replicatedtest.Run(t, lastIndexes, func(t *testing.T, c *replicatedtest.Cluster) {
		witness := c.Join()
		witness.Kind = replicated.Witness
		changed := waitInBackground(t, c.Node(witness.ID)) // it does not know its kind yet
		require.NoError(t, c.Node(1).Add(withinAMinute(t), witness))
		require.ErrorIs(t, <-changed, replicated.ErrWitness)
		requireNoLocalRead(t, c.Node(witness.ID), replicated.ErrWitness)
	})
}

func TestLocalReadsLeaveAStandbyCold(t *testing.T) {
	config := lastIndexes
	config.Change = func(c *replicated.Config) { c.Log = recovery.Replay.Log(nil) }
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		primary := c.Leader()
		standby := c.Node(primary%3 + 1)
		count(t, c.Node(primary), 1, "")
		changed := waitInBackground(t, standby)
		count(t, c.Node(primary), 1, "")
		require.Empty(t, changed)

		require.NoError(t, standby.Read(withinAMinute(t), func() {}))
		require.NoError(t, <-changed)
		require.Equal(t, staleIndex(t, c.Node(primary)), staleIndex(t, standby))
	})
}

func TestLocalReadsEndWithTheNodeOrTheContext(t *testing.T) {
	replicatedtest.Run(t, lastIndexes, func(t *testing.T, c *replicatedtest.Cluster) {
		count(t, c.Node(1), 1, "")
		n := c.Node(c.Leader()%3 + 1)
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		_, err := n.ReadStale(ended, t.Fail)
		require.ErrorIs(t, err, context.Canceled)
		require.ErrorIs(t, n.WaitForChange(ended, 0), context.Canceled)

		changed := waitInBackground(t, n)
		require.NoError(t, n.Close(t.Context()))
		require.ErrorIs(t, <-changed, replicated.ErrClosed)
		requireNoLocalRead(t, n, replicated.ErrClosed)
	})
}

func TestAHalfAppliedCommandIsNotRead(t *testing.T) {
	replicatedtest.Run(t, lastIndexes, func(t *testing.T, c *replicatedtest.Cluster) {
		n := c.Node(c.Leader())
		count(t, n, 1, "")
		changed := waitInBackground(t, n)
		_, err := n.Do(withinAMinute(t), "panic")
		require.Error(t, err)
		require.ErrorAs(t, <-changed, new(*replicated.PanicError))
		requireNoLocalRead(t, n, n.Err())
	})
}

//go:build extended

package replicated_test

import (
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// All durations in this file are virtual.

// tally counts how often each command was applied, and returns that count.
type tally struct {
	commands []string
}

func (a *tally) Apply(_ uint64, command string) string {
	a.commands = append(a.commands, command)
	return a.Query(command)
}

func (a *tally) Query(command string) string {
	count := 0
	for _, c := range a.commands {
		if c == command {
			count++
		}
	}
	return strconv.Itoa(count)
}

func (a *tally) Snapshot() io.WriterTo { return strings.NewReader(strings.Join(a.commands, "\n")) }

func (a *tally) Restore(r io.Reader) error {
	b, err := io.ReadAll(r)
	a.commands = strings.Split(string(b), "\n")
	return err
}

// doubting is a cluster of tallies.
type doubting struct {
	*replicatedtest.Cluster
	t *testing.T
}

func runDoubting(t *testing.T, change func(*replicated.Config), f func(*testing.T, doubting)) {
	config := replicatedtest.Config{App: func() rsm.StateMachine { return new(tally) }, Change: change}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) { f(t, doubting{c, t}) })
}

func (c doubting) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), d)
	c.t.Cleanup(cancel)
	return ctx
}

func (c doubting) follower() machine.NodeID { return c.Leader()%3 + 1 }

// stall makes all disks hang for a while.
func (c doubting) stall(d time.Duration) {
	for id := machine.NodeID(1); id <= 3; id++ {
		c.Disk(id).Stall("*")
		time.AfterFunc(d, c.Disk(id).Resume)
	}
}

func (c doubting) lastIndex() uint64 {
	s, err := c.Node(c.Leader()).Status()
	require.NoError(c.t, err)
	return s.Last
}

// endpoint is where a caller sends its commands, and reads how often one was applied.
type endpoint struct {
	replicated.BatchDoer
	count func(ctx context.Context, command string) (string, error)
}

func (c doubting) at(id machine.NodeID) endpoint {
	node, app := c.Node(id), c.App(id).(replicated.Querier)
	return endpoint{node, func(ctx context.Context, command string) (count string, err error) {
		err = node.Read(ctx, func() { count = app.Query(command) })
		return count, err
	}}
}

// term returns the leader's term, with the reads of its node.
func (c doubting) term() endpoint {
	e, terms := c.at(c.Leader()), make(chan *replicated.Term, 1)
	node := c.Node(c.Leader())
	go func() {
		_ = node.Lead(c.t.Context(), func(ctx context.Context, term *replicated.Term) error {
			terms <- term
			<-ctx.Done()
			return errors.New("one term is enough")
		})
	}()
	e.BatchDoer = <-terms
	return e
}

var endpoints = map[string]func(doubting) endpoint{
	"leader":   func(c doubting) endpoint { return c.at(c.Leader()) },
	"follower": func(c doubting) endpoint { return c.at(c.follower()) },
	"term":     doubting.term,
	"client": func(c doubting) endpoint {
		client := c.Dial()
		return endpoint{client, client.Query}
	},
}

// atEachEndpoint runs a test with an endpoint that has a session.
func atEachEndpoint(t *testing.T, f func(*testing.T, doubting, endpoint)) {
	for name, open := range endpoints {
		t.Run(name, func(t *testing.T) {
			runDoubting(t, nil, func(t *testing.T, c doubting) {
				e := open(c)
				c.do(e, "first")
				f(t, c, e)
			})
		})
	}
}

func (c doubting) do(e endpoint, command string) {
	_, err := e.Do(c.within(time.Minute), command)
	require.NoError(c.t, err)
}

// doubt sends a command that must time out, and returns its error.
func (c doubting) doubt(e endpoint, command string) error {
	_, err := e.Do(c.within(100*time.Millisecond), command)
	require.ErrorIs(c.t, err, replicated.ErrUnknown)
	return err
}

func (c doubting) count(e endpoint, command string) string {
	count, err := e.count(c.within(time.Minute), command)
	require.NoError(c.t, err)
	return count
}

// finalCount returns how often a command was applied once all is quiet.
func (c doubting) finalCount(command string) string {
	time.Sleep(time.Minute)
	return c.count(c.at(c.Leader()), command)
}

func TestReadAfterUnknownIsFinal(t *testing.T) {
	// A large command travels alone, and a small one in a batch.
	for name, command := range map[string]string{"small": "x", "large": strings.Repeat("x", 100<<10)} {
		t.Run(name, func(t *testing.T) {
			atEachEndpoint(t, func(t *testing.T, c doubting, e endpoint) {
				c.stall(700 * time.Millisecond)
				_ = c.doubt(e, command)
				seen := c.count(e, command)
				require.Equal(t, c.finalCount(command), seen)
			})
		})
	}
}

func TestReadAfterUnknownContinuesAtTheNextLeader(t *testing.T) {
	for _, name := range []string{"follower", "client"} {
		t.Run(name, func(t *testing.T) {
			runDoubting(t, nil, func(t *testing.T, c doubting) {
				e, leader := endpoints[name](c), c.Leader()
				c.do(e, "first")
				c.stall(700 * time.Millisecond)
				_ = c.doubt(e, "x")
				c.Crash(leader)
				seen := c.count(e, "x")
				c.Start(leader)
				require.Equal(t, c.finalCount("x"), seen)
			})
		})
	}
}

func TestReadWaitsForAnEarlierCommandWithoutHarmingIt(t *testing.T) {
	atEachEndpoint(t, func(t *testing.T, c doubting, e endpoint) {
		c.stall(700 * time.Millisecond)
		var earlier sync.WaitGroup
		earlier.Go(func() {
			result, err := e.Do(t.Context(), "patient")
			if assert.NoError(t, err) {
				assert.Equal(t, "1", result)
			}
		})
		time.Sleep(time.Millisecond)
		_ = c.doubt(e, "x")
		seen := c.count(e, "x")
		earlier.Wait()
		require.Equal(t, c.finalCount("x"), seen)
	})
}

func TestReadsShareOneFenceAndNeedNoneOtherwise(t *testing.T) {
	atEachEndpoint(t, func(t *testing.T, c doubting, e endpoint) {
		before := c.lastIndex()
		c.count(e, "x")
		require.Equal(t, before, c.lastIndex(), "no command is in doubt")

		c.stall(700 * time.Millisecond)
		_ = c.doubt(e, "x")
		for range 5 {
			_, err := e.count(c.within(10*time.Millisecond), "x")
			require.ErrorIs(t, err, context.DeadlineExceeded)
			require.ErrorContains(t, err, "the read needs a commit")
		}
		var reads sync.WaitGroup
		for range 50 {
			reads.Go(func() {
				_, err := e.count(t.Context(), "x")
				assert.NoError(t, err)
			})
		}
		reads.Wait()
		c.finalCount("x")
		c.count(e, "x")
		require.Equal(t, before+2, c.lastIndex(), "the command and one fence")

		c.stall(200 * time.Millisecond)
		_ = c.doubt(e, "y")
		time.Sleep(time.Second)
		require.Equal(t, "1", c.count(e, "y"))
		require.Equal(t, before+3, c.lastIndex(), "the late response has settled the command")
	})
}

func TestBackgroundWorkIsNotInDoubt(t *testing.T) {
	runDoubting(t, nil, func(t *testing.T, c doubting) {
		node, e := c.Node(c.Leader()), c.at(c.Leader())
		c.do(e, "first")
		require.NoError(t, node.Ready(t.Context()))
		c.stall(900 * time.Millisecond)

		_, err := node.Do(deadline.Renewal(c.within(100*time.Millisecond)), "renewal")
		require.ErrorIs(t, err, replicated.ErrUnknown)
		require.NoError(t, node.Read(c.within(100*time.Millisecond), func() {}))

		_ = c.doubt(e, "x")
		require.NoError(t, node.Ready(c.within(100*time.Millisecond)))
		require.NoError(t, node.Backup(c.within(100*time.Millisecond), io.Discard))
		_, err = node.ReadStale(c.within(100*time.Millisecond), func() {})
		require.NoError(t, err)
		require.NoError(t, c.Node(c.follower()).Read(c.within(100*time.Millisecond), func() {}), "another node")
		time.Sleep(time.Second)
	})
}

// With such a limit, no sequence number is too far ahead, so a fence would reach Apply.
func TestReadAfterUnknownWithUnlimitedOutstandingCommands(t *testing.T) {
	unlimited := func(c *replicated.Config) { c.Limits = rsm.Limits{Sessions: 10, Outstanding: 1<<64 - 1, Idle: 1 << 30} }
	runDoubting(t, unlimited, func(t *testing.T, c doubting) {
		id := c.Leader()
		e := c.at(id)
		c.do(e, "first")
		c.Isolate(id)
		_ = c.doubt(e, "x")
		time.Sleep(10 * time.Second)
		c.Rejoin(id)
		seen := c.count(e, "x")
		require.Equal(t, c.finalCount("x"), seen)
		require.Equal(t, "0", c.count(e, ""))
	})
}

func TestAwaitReturnsTheLateResult(t *testing.T) {
	for name, command := range map[string]string{"small": "x", "large": strings.Repeat("x", 100<<10)} {
		t.Run(name, func(t *testing.T) {
			atEachEndpoint(t, func(t *testing.T, c doubting, e endpoint) {
				c.stall(700 * time.Millisecond)
				first := c.doubt(e, command)
				_, again := replicated.Await(c.within(100*time.Millisecond), first)
				require.ErrorIs(t, again, replicated.ErrUnknown)
				require.ErrorIs(t, again, context.DeadlineExceeded)

				c.do(e, "later") // which frees the result in the log
				for _, err := range []error{again, first} {
					result, err := replicated.Await(t.Context(), err)
					require.NoError(t, err)
					require.Equal(t, "1", result)
				}
				require.Equal(t, "1", c.finalCount(command))
			})
		})
	}
}

// lose returns the error of a command that a partitioned follower has sent in vain.
func (c doubting) lose(command string) (endpoint, error) {
	id := c.follower()
	e := c.at(id)
	c.do(e, "first")
	c.Isolate(id)
	err := c.doubt(e, command)
	time.Sleep(time.Minute)
	c.Rejoin(id)
	time.Sleep(time.Minute)
	return e, err
}

func TestAwaitSendsALostCommandOnce(t *testing.T) {
	runDoubting(t, nil, func(t *testing.T, c doubting) {
		_, unknown := c.lose("x")
		require.Equal(t, "0", c.finalCount("x"), "nobody has asked for it")
		var waits sync.WaitGroup
		for range 3 {
			waits.Go(func() {
				result, err := replicated.Await(t.Context(), unknown)
				if assert.NoError(t, err) {
					assert.Equal(t, "1", result)
				}
			})
		}
		waits.Wait()
		require.Equal(t, "1", c.finalCount("x"))
	})
}

func TestAwaitAppliesNothingThatWasPassed(t *testing.T) {
	for name, pass := range map[string]func(doubting, endpoint){
		"by a read":    func(c doubting, e endpoint) { require.Equal(c.t, "0", c.count(e, "x")) },
		"by a command": func(c doubting, e endpoint) { c.do(e, "later") },
		"by the expiry of the session": func(c doubting, _ endpoint) {
			c.do(endpoints["client"](c), "evicts it")
		},
	} {
		t.Run(name, func(t *testing.T) {
			oneSession := func(c *replicated.Config) { c.Limits = rsm.Limits{Sessions: 1, Outstanding: 8, Idle: 1 << 30} }
			runDoubting(t, oneSession, func(t *testing.T, c doubting) {
				e, unknown := c.lose("x")
				pass(c, e)
				_, err := replicated.Await(t.Context(), unknown)
				require.ErrorIs(t, err, replicated.ErrForgotten)
				require.ErrorIs(t, err, replicated.ErrUnknown)
				require.NotErrorIs(t, err, replicated.ErrNotApplied)
				require.Equal(t, "0", c.count(e, "x"))
				require.Equal(t, "0", c.finalCount("x"))
			})
		})
	}
}

func TestAwaitBatchSurvivesALeaderCrashAmongOtherCommands(t *testing.T) {
	for _, name := range []string{"follower", "client"} {
		t.Run(name, func(t *testing.T) {
			runDoubting(t, nil, func(t *testing.T, c doubting) {
				e, leader := endpoints[name](c), c.Leader()
				c.do(e, "first")
				c.stall(700 * time.Millisecond)
				commands := []string{"x", "y", "z"}
				results := e.DoBatch(c.within(100*time.Millisecond), commands)
				require.ErrorIs(t, results[2].Err, replicated.ErrUnknown)

				var waits sync.WaitGroup
				waits.Go(func() { replicated.AwaitBatch(t.Context(), results) })
				time.Sleep(time.Millisecond)
				waits.Go(func() {
					_, err := e.Do(t.Context(), "must not free their results")
					assert.NoError(t, err)
				})
				time.Sleep(time.Millisecond)
				c.Crash(leader)
				waits.Wait()
				require.Equal(t, slices.Repeat([]replicated.Result[string]{{Value: "1"}}, 3), results)
			})
		})
	}
}

func TestAwaitReturnsOtherErrorsUnchanged(t *testing.T) {
	for _, err := range []error{nil, io.EOF, replicated.ErrNotApplied, replicated.ErrUnknown} {
		_, got := replicated.Await(t.Context(), err)
		require.Equal(t, err, got)
	}
}

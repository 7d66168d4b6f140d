//go:build extended

package replicatedtest_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// costly is an application whose commands take time. It counts how often each
// command, up to its first space, was applied. "size N" returns N bytes.
type costly struct {
	cost    atomic.Int64
	applied map[string]int
}

func (a *costly) Apply(_ uint64, command string) string {
	time.Sleep(time.Duration(a.cost.Load())) // virtual
	name, rest, _ := strings.Cut(command, " ")
	a.applied[name]++
	if name == "size" {
		return a.Query(rest)
	}
	return ""
}

func (a *costly) Query(size string) string {
	n, _ := strconv.Atoi(size)
	return strings.Repeat("x", n)
}

func (a *costly) Snapshot() io.WriterTo { return strings.NewReader("") }

func (a *costly) Restore(r io.Reader) error {
	_, err := io.ReadAll(r)
	return err
}

// withCost runs f on each log, with three nodes that have sessions.
func withCost(t *testing.T, cost time.Duration, change func(*replicated.Config), f func(*testing.T, *replicatedtest.Cluster)) {
	for _, l := range logs {
		t.Run(l.name, func(t *testing.T) {
			replicatedtest.Run(t, replicatedtest.Config{
				App: func() rsm.StateMachine { return &costly{applied: map[string]int{}} },
				Change: func(c *replicated.Config) {
					if c.Log = l.log; change != nil {
						change(c)
					}
				},
			}, func(t *testing.T, c *replicatedtest.Cluster) {
				for id := range machine.NodeID(3) {
					_, err := c.Node(id+1).Do(soon(t), "first")
					require.NoError(t, err)
				}
				for id := range machine.NodeID(3) {
					c.App(id + 1).(*costly).cost.Store(int64(cost))
				}
				f(t, c)
			})
		})
	}
}

type doer interface {
	Do(context.Context, string) (string, error)
}

// origins are the places where calls are made.
var origins = []struct {
	name    string
	callers func(*replicatedtest.Cluster) []doer
}{
	{"leader", func(c *replicatedtest.Cluster) []doer { return []doer{c.Node(c.Leader())} }},
	{"follower", func(c *replicatedtest.Cluster) []doer { return []doer{c.Node(c.Leader()%3 + 1)} }},
	{"client", func(c *replicatedtest.Cluster) []doer { return []doer{c.Dial()} }},
	{"nodes and 100 clients", func(c *replicatedtest.Cluster) []doer {
		all := []doer{c.Node(1), c.Node(2), c.Node(3)}
		for range 100 {
			all = append(all, c.Dial())
		}
		return all
	}},
}

// offered is the result of an open-loop load.
type offered struct {
	mu                 sync.Mutex
	succeeded, refused []time.Duration // latencies, sorted
	inTime             int             // succeeded before the load ended
	unknown            int
	errs               map[string]error // by command
	backlog            uint64           // the most entries that the leader had not applied
	next               time.Duration    // latency of a command right after the load
}

// offer starts calls at a constant rate, whether or not earlier ones return.
func offer(t *testing.T, c *replicatedtest.Cluster, callers []doer, perSecond, padding int, timeout, length time.Duration) *offered {
	o := &offered{errs: map[string]error{}}
	var calls sync.WaitGroup
	leader, start, pad := c.Node(c.Leader()), time.Now(), strings.Repeat(" ", padding)
	for i := 0; time.Since(start) < length; i++ {
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			name, began := strconv.Itoa(i), time.Now()
			_, err := callers[i%len(callers)].Do(ctx, name+pad)
			o.mu.Lock()
			defer o.mu.Unlock()
			switch o.errs[name] = err; {
			case err == nil:
				o.succeeded = append(o.succeeded, time.Since(began))
				if time.Since(start) <= length {
					o.inTime++
				}
			case errors.Is(err, replicated.ErrNotApplied):
				o.refused = append(o.refused, time.Since(began))
			default:
				o.unknown++
			}
		})
		if i%(perSecond/5) == 0 {
			s, err := leader.Status()
			require.NoError(t, err)
			o.backlog = max(o.backlog, s.Last-s.Applied)
		}
		time.Sleep(time.Second / time.Duration(perSecond)) // virtual
	}
	ended := time.Now()
	_, err := callers[0].Do(soon(t), "next")
	require.NoError(t, err)
	o.next = time.Since(ended)
	calls.Wait()
	slices.Sort(o.succeeded)
	slices.Sort(o.refused)
	o.requireTrueOutcomes(t, c)
	return o
}

// requireTrueOutcomes compares what the callers were told with what was applied.
func (o *offered) requireTrueOutcomes(t *testing.T, c *replicatedtest.Cluster) {
	time.Sleep(3 * time.Second) // virtual: what was abandoned may still be applied
	id := c.Leader()
	require.NoError(t, c.Node(id).Read(soon(t), func() {
		for name, err := range o.errs {
			switch count := c.App(id).(*costly).applied[name]; {
			case count > 1, err == nil && count == 0, errors.Is(err, replicated.ErrNotApplied) && count == 1:
				t.Errorf("command %s was applied %d times, and its error is %v", name, count, err)
			}
		}
	}))
}

// failedWith counts the calls whose error matches target.
func (o *offered) failedWith(target error) (calls int) {
	for _, err := range o.errs {
		if errors.Is(err, target) {
			calls++
		}
	}
	return calls
}

func percentile(sorted []time.Duration, p int) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[len(sorted)*p/100].Round(time.Millisecond)
}

// requireGraceful checks a load that was ten times the capacity.
func (o *offered) requireGraceful(t *testing.T, possible int) {
	t.Logf("%d of %d possible commands succeeded, and %d outcomes are unknown", o.inTime, possible, o.unknown)
	assert.Greater(t, o.inTime, possible*8/10, "goodput")
	assert.Less(t, o.unknown, possible/10, "calls with an unknown outcome, 1 % of all")
	assert.Less(t, percentile(o.refused, 50), 50*time.Millisecond, "excess calls fail fast")
	assert.Less(t, o.backlog, uint64(200), "entries in front of Apply")
	assert.Less(t, o.next, 2*time.Second, "the first command after the load")
}

func TestOverloadDegradesGracefully(t *testing.T) {
	for i, origin := range origins {
		t.Run(origin.name, func(t *testing.T) {
			if i > 0 {
				sample.Deep(t)
			}
			withCost(t, 20*time.Millisecond, nil, func(t *testing.T, c *replicatedtest.Cluster) {
				o := offer(t, c, origin.callers(c), 500, 0, time.Second, 8*time.Second)
				o.requireGraceful(t, 400)
				require.Greater(t, o.failedWith(replicated.ErrOverloaded), len(o.errs)*8/10, "excess calls name the cause")
			})
		})
	}
}

// TestGoodput prints the figures of "Goodput" in docs/internals/replicated.md.
func TestGoodput(t *testing.T) {
	sample.Deep(t)
	const capacity, seconds = 500, 10
	var table strings.Builder
	table.WriteString("\n| callers at | log | offered/s | goodput/s | latency | rejected after | unknown | next command |\n")
	for _, origin := range origins {
		loads := []int{5000}
		if origin.name == "leader" {
			loads = []int{250, 500, 1000, 2500, 5000}
		}
		for _, load := range loads {
			withCost(t, time.Second/capacity, nil, func(t *testing.T, c *replicatedtest.Cluster) {
				o := offer(t, c, origin.callers(c), load, 100, time.Second, seconds*time.Second)
				_, log, _ := strings.Cut(strings.Split(t.Name(), "#")[0], "/")
				fmt.Fprintf(&table, "| %s | %s | %d | %d | %v | %v, p99 %v | %d | %v |\n", origin.name, log, load, o.inTime/seconds,
					percentile(o.succeeded, 50), percentile(o.refused, 50), percentile(o.refused, 99), o.unknown, o.next.Round(time.Millisecond))
				if load == 10*capacity {
					o.requireGraceful(t, capacity*seconds)
				}
			})
		}
	}
	t.Log(table.String())
}

// Here the bottleneck is a link, which carries 150 commands a second.
func TestOverloadOfALink(t *testing.T) {
	sample.Deep(t)
	for _, origin := range origins[:3] {
		t.Run(origin.name, func(t *testing.T) {
			withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
				throttle(c, 10)
				offer(t, c, origin.callers(c), 1500, 8<<10, time.Second, 8*time.Second).requireGraceful(t, 1200)
			})
		})
	}
}

// The link carries 1,200 commands in this time. Workers that share a context have
// equal deadlines, but their commands are separate calls.
func TestWorkersWithOneDeadlineFillALink(t *testing.T) {
	sample.Deep(t)
	withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		throttle(c, 10)
		follower, ctx, command := c.Node(c.Leader()%3+1), limited(t, time.Minute), strings.Repeat(" ", 8<<10)
		var completed atomic.Int64
		var workers sync.WaitGroup
		defer workers.Wait()
		end := time.Now().Add(8 * time.Second) // virtual
		for range 64 {
			workers.Go(func() {
				for time.Now().Before(end) {
					if _, err := follower.Do(ctx, command); !assert.NoError(t, err) {
						return
					}
					completed.Add(1)
				}
			})
		}
		time.Sleep(time.Until(end))
		require.Greater(t, completed.Load(), int64(1080))
	})
}

// A retry that the leader rejects says nothing about an earlier attempt.
func TestOutcomesAreTrueWhenLeadersChangeUnderOverload(t *testing.T) {
	sample.Deep(t)
	withCost(t, 20*time.Millisecond, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		var faults sync.WaitGroup
		defer faults.Wait()
		faults.Go(func() {
			for id := range machine.NodeID(3) {
				time.Sleep(time.Second) // virtual
				c.Isolate(id + 1)
				time.Sleep(3 * time.Second)
				c.Rejoin(id + 1)
			}
		})
		offer(t, c, origins[3].callers(c), 500, 0, 5*time.Second, 15*time.Second)
	})
}

// Waiting is not overload, as long as the queue is short for the deadline.
func TestCallsThatCanBeServedAreNotRejected(t *testing.T) {
	for _, test := range []struct {
		name                 string
		callers              int
		cost, delay, timeout time.Duration
		failover             bool
	}{
		{name: "a burst", callers: 500, timeout: 200 * time.Millisecond},
		{name: "distant nodes", callers: 300, delay: 150 * time.Millisecond, timeout: 5 * time.Second},
		{name: "an election", callers: 200, cost: time.Millisecond, timeout: 8 * time.Second, failover: true},
		{name: "no deadline", callers: 100, cost: 50 * time.Millisecond},
	} {
		t.Run(test.name, func(t *testing.T) {
			if !test.failover {
				sample.Deep(t)
			}
			withCost(t, test.cost, nil, func(t *testing.T, c *replicatedtest.Cluster) {
				leader := c.Leader()
				n := c.Node(leader%3 + 1)
				for id := range machine.NodeID(3) {
					c.Network.Delay(replicatedtest.Host(leader), replicatedtest.Host(id+1), test.delay, test.delay+time.Millisecond)
				}
				var calls sync.WaitGroup
				defer calls.Wait()
				for range test.callers {
					calls.Go(func() {
						for range 3 {
							ctx := t.Context()
							if test.timeout != 0 {
								ctx = limited(t, test.timeout)
							}
							_, err := n.Do(ctx, "command")
							assert.NoError(t, err)
						}
					})
				}
				if test.failover {
					time.Sleep(250 * time.Millisecond) // virtual: the queue is moving
					c.Crash(leader)
				}
			})
		})
	}
}

func TestSlowFollowerIsReportedAndDoesNotStayLeader(t *testing.T) {
	withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		slow, fast := followers(c)
		c.App(slow).(*costly).cost.Store(int64(time.Second))
		defer time.Sleep(2 * time.Second) // virtual: it ends its command
		defer c.App(slow).(*costly).cost.Store(0)
		for range 100 {
			_, err := c.Node(fast).Do(soon(t), "command")
			require.NoError(t, err)
		}
		time.Sleep(5 * time.Second)
		for id := range machine.NodeID(3) {
			s, err := c.Node(id + 1).Status()
			require.NoError(t, err)
			require.Equal(t, id+1 == slow, s.Slow)
			require.Equal(t, id+1 == slow, strings.Contains(fmt.Sprint(s.Problems()), "the application is slow"))
		}
		require.NoError(t, c.Node(fast).Transfer(soon(t), slow))
		_, err := c.Node(fast).Do(limited(t, 3*time.Second), "command")
		require.NoError(t, err)
		require.NotEqual(t, slow, c.Leader())
	})
}

func TestEquallySlowNodesKeepTheirLeader(t *testing.T) {
	withCost(t, 8*time.Second, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		n := c.Node(c.Leader())
		_, before := n.Leader()
		_, err := n.Do(soon(t), "command")
		require.NoError(t, err)
		time.Sleep(9 * time.Second) // virtual: the followers end the command
		_, after := n.Leader()
		require.Equal(t, before, after)
	})
}

// The follower stops taking entries, and later skips them by a snapshot.
func TestBacklogOfASlowFollowerIsBounded(t *testing.T) {
	sample.Deep(t)
	withCost(t, 0, func(c *replicated.Config) { c.SnapshotBytes = 256 << 10 }, func(t *testing.T, c *replicatedtest.Cluster) {
		leader := c.Node(c.Leader())
		slow, _ := followers(c)
		_, before := leader.Leader()
		c.App(slow).(*costly).cost.Store(int64(time.Second))
		for range 50 {
			_, err := leader.Do(soon(t), "command"+strings.Repeat(" ", 64<<10))
			require.NoError(t, err)
			time.Sleep(100 * time.Millisecond) // virtual
			s, err := c.Node(slow).Status()
			require.NoError(t, err)
			require.LessOrEqual(t, s.Last-s.Applied, uint64(40), "the limit is 1 MiB, plus what was in flight")
		}
		c.App(slow).(*costly).cost.Store(0)
		require.NoError(t, c.Node(slow).Read(soon(t), func() {}))
		_, after := leader.Leader()
		require.Equal(t, before, after)
	})
}

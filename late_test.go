//go:build extended

package tenet_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/cluster"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
)

// slowFolder is a directory in which each sync of a file takes some time.
type slowFolder struct {
	disk.Folder
	delay *atomic.Int64
}

type slowFile struct {
	disk.File
	delay *atomic.Int64
}

func (f slowFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return slowFile{file, f.delay}, err
}

func (f slowFolder) Open(name string) (disk.File, error) {
	file, err := f.Folder.Open(name)
	return slowFile{file, f.delay}, err
}

func (f slowFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return slowFolder{sub, f.delay}, err
}

func (f slowFile) Sync() error {
	time.Sleep(time.Duration(f.delay.Load())) // virtual
	return f.File.Sync()
}

// sleeper is an application whose commands are the durations that they take.
type sleeper struct{}

func (sleeper) Apply(_ uint64, command string) string {
	d, _ := time.ParseDuration(command)
	time.Sleep(d)
	return ""
}

func (sleeper) Query(string) string     { return "" }
func (sleeper) Snapshot() io.WriterTo   { return strings.NewReader("") }
func (sleeper) Restore(io.Reader) error { return nil }

type call = func(context.Context) error

// watchedNode is a node of any service.
type watchedNode struct {
	tenet.Service
	log      *replicated.Node
	problems func() []string
	write    call
}

// watchedService starts nodes, and returns the write of a remote client.
type watchedService struct {
	start func(context.Context, tenet.Config) (watchedNode, error)
	dial  func(*watchedCluster) call
}

func watch(s tenet.Service, n *replicated.Node, write call) watchedNode {
	return watchedNode{s, n, func() []string {
		status, _ := n.Status()
		return status.Problems()
	}, write}
}

func doing(d replicated.Doer, command string) call {
	return func(ctx context.Context) error {
		_, err := d.Do(ctx, command)
		return err
	}
}

func putting(keys *kv.Map[int]) call {
	var count atomic.Int64
	return func(ctx context.Context) error {
		_, err := keys.Put(ctx, fmt.Sprint(count.Add(1)), 1)
		return err
	}
}

var lockNames atomic.Int64

func locking(locks *lock.Locks) call {
	return func(ctx context.Context) error {
		held, err := locks.Lock(ctx, fmt.Sprint(lockNames.Add(1)))
		if err == nil {
			_ = held.Unlock(ctx) // it is retried in the background
		}
		return err
	}
}

func onLog(log replicated.Log) watchedService {
	return watchedService{
		start: func(ctx context.Context, c tenet.Config) (watchedNode, error) {
			c.Log = log
			n, err := replicated.Start(ctx, sleeper{}, c)
			return watch(n, n, doing(n, "")), err
		},
		dial: func(c *watchedCluster) call { return doing(c.dial(), "") },
	}
}

var watchedServices = map[string]watchedService{
	"raft":           onLog(replicated.Raft),
	"multi-paxos":    onLog(replicated.MultiPaxos),
	"chain":          onLog(recovery.Chain.Log(nil)),
	"primary-backup": onLog(recovery.PrimaryBackup.Log(nil)),
	"replay":         onLog(recovery.Replay.Log(nil)),
	"kv": {
		start: func(ctx context.Context, c tenet.Config) (watchedNode, error) {
			s, err := tenet.StartKV(ctx, c)
			if err != nil {
				return watchedNode{}, err
			}
			return watch(s, s.Node(), putting(kv.In[int](s, ""))), nil
		},
		dial: func(c *watchedCluster) call { return putting(kv.In[int](kvclient.New(c.dial()), "")) },
	},
	"locks": {
		start: func(ctx context.Context, c tenet.Config) (watchedNode, error) {
			s, err := tenet.StartLocks(ctx, c, lock.Config{})
			if err != nil {
				return watchedNode{}, err
			}
			return watch(s, s.Node(), locking(s.Locks)), nil
		},
		dial: func(c *watchedCluster) call { return locking(c.dialLocks()) },
	},
	"kv/cluster": {
		start: func(ctx context.Context, c tenet.Config) (watchedNode, error) {
			config := cluster.Config{Config: c}
			config.Eventual.Partitions = 1
			s, err := cluster.Start(ctx, config)
			if err != nil {
				return watchedNode{}, err
			}
			problems := func() []string { return s.Health(background).Problems }
			return watchedNode{s, s.Shards().Nodes()[0], problems, putting(kv.In[int](s, fmt.Sprint(c.ID)))}, nil
		},
		dial: func(c *watchedCluster) call {
			s, err := cluster.Dial(background, c.addresses(), replicated.ClientConfig{Network: c.net.Host("app")})
			require.NoError(c.t, err)
			c.t.Cleanup(func() { _ = s.Close(c.t.Context()) }) // the context has ended
			return putting(kv.In[int](s, "remote"))
		},
	},
}

// watchedCluster has three nodes, in virtual time. Their IDs are their indexes plus 1.
type watchedCluster struct {
	t     *testing.T
	net   *transporttest.Net
	nodes []watchedNode
	syncs [3]atomic.Int64
}

func hostOf(i int) string { return fmt.Sprint("n", i+1) }

func (c *watchedCluster) addresses() []string { return []string{"n1:1", "n2:1", "n3:1"} }

func runWatched(t *testing.T, s watchedService, story func(*testing.T, *watchedCluster)) {
	defer sched.PollLocks.Store(sched.PollLocks.Swap(true)) // Apply and Sync sleep with locks held
	synctest.Test(t, func(t *testing.T) {
		c := &watchedCluster{t: t, net: transporttest.NewLocal(1)}
		t.Cleanup(func() { time.Sleep(time.Minute) }) // last: a slow sync or Apply can outlast its node
		for i := range 3 {
			n, err := s.start(t.Context(), tenet.Config{
				ID: machine.NodeID(i + 1), Peers: tenet.Peers{1: "n1:1", 2: "n2:1", 3: "n3:1"},
				Folder: slowFolder{disktest.New(1).Folder(), &c.syncs[i]}, Network: c.net.Host(hostOf(i)),
				SegmentBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler),
			})
			require.NoError(t, err)
			t.Cleanup(func() {
				ctx, cancel := context.WithTimeout(background, 10*time.Second)
				defer cancel()
				_ = n.Shutdown(ctx) // the last node has no majority
			})
			c.nodes = append(c.nodes, n)
		}
		time.Sleep(10 * time.Second)
		story(t, c)
	})
}

func (c *watchedCluster) dial() *replicated.Client {
	conn := replicated.NewClient(c.addresses(), replicated.ClientConfig{Network: c.net.Host("app")})
	c.t.Cleanup(func() { require.NoError(c.t, conn.Close()) })
	return conn
}

func (c *watchedCluster) dialLocks() *lock.Locks {
	locks, err := lock.New(c.dial(), lock.Config{})
	require.NoError(c.t, err)
	c.t.Cleanup(func() { _ = locks.Close(c.t.Context()) }) // a session may have been lost
	return locks
}

// leader returns an index of nodes.
func (c *watchedCluster) leader() int {
	id, _ := c.nodes[0].log.Leader()
	return int(id) - 1
}

// delayLinks makes each message between a node and the other nodes take d.
func (c *watchedCluster) delayLinks(i int, d time.Duration) {
	for other := range c.nodes {
		c.net.Delay(hostOf(i), hostOf(other), d, d)
		c.net.Delay(hostOf(other), hostOf(i), d, d)
	}
}

// reports returns the problems about late calls, of all nodes.
func (c *watchedCluster) reports() (found []string) {
	for _, n := range c.nodes {
		for _, problem := range n.problems() {
			if strings.Contains(problem, "their deadlines") {
				found = append(found, problem)
			}
		}
	}
	return found
}

// traffic makes calls at a fixed rate in the background.
type traffic struct {
	calls, failed atomic.Int64
	stop          func()
}

func (c *watchedCluster) every(interval, timeout time.Duration, calls ...call) *traffic {
	running, stop := context.WithCancel(background)
	var callers sync.WaitGroup
	load := &traffic{stop: func() {
		stop()
		callers.Wait()
	}}
	c.t.Cleanup(load.stop)
	callers.Go(func() {
		for ; running.Err() == nil; time.Sleep(interval) {
			for _, call := range calls {
				callers.Go(func() {
					ctx, cancel := context.WithTimeout(background, timeout)
					defer cancel()
					if call(ctx) != nil {
						load.failed.Add(1)
					}
					load.calls.Add(1)
				})
			}
		}
	})
	return load
}

// failureRate returns the share of the calls that fail during f.
func (load *traffic) failureRate(f func()) float64 {
	calls, failed := load.calls.Load(), load.failed.Load()
	f()
	return float64(load.failed.Load()-failed) / float64(load.calls.Load()-calls)
}

// requireFor demands that the cluster reports late calls in each second, or in none.
func (c *watchedCluster) requireFor(d time.Duration, reported bool) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		reports := c.reports()
		require.Equal(c.t, reported, len(reports) > 0, "%v before the end: %q", time.Until(end), reports)
	}
}

func (c *watchedCluster) writes() (all []call) {
	for _, n := range c.nodes {
		all = append(all, n.write)
	}
	return all
}

func TestACallOfAnyServiceIsReportedIfLate(t *testing.T) {
	for name, service := range watchedServices {
		for _, caller := range []string{"local", "remote"} {
			t.Run(name+"/"+caller, func(t *testing.T) {
				runWatched(t, service, func(t *testing.T, c *watchedCluster) {
					calls := c.writes()
					if caller == "remote" {
						calls = []call{service.dial(c)}
					}
					load := c.every(200*time.Millisecond, time.Second, calls...)
					c.requireFor(5*time.Second, false)

					c.delayLinks(c.leader(), 400*time.Millisecond)
					for i := range c.syncs {
						c.syncs[i].Store(int64(210 * time.Millisecond))
					}
					time.Sleep(10 * time.Second)
					require.Greater(t, load.failureRate(func() { c.requireFor(20*time.Second, true) }), 0.9)

					load.stop()
					time.Sleep(25 * time.Second)
					c.requireFor(time.Second, false)
				})
			})
		}
	}
}

func TestLateWritesOfWeakKeysAreReported(t *testing.T) {
	for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
		for _, caller := range []string{"local", "remote"} {
			t.Run(fmt.Sprint(level, "/", caller), func(t *testing.T) {
				runWatched(t, watchedServices["kv/cluster"], func(t *testing.T, c *watchedCluster) {
					var source kv.Source = c.nodes[0].Service.(*cluster.Store)
					if caller == "remote" {
						remote, err := cluster.Dial(background, c.addresses(), replicated.ClientConfig{Network: c.net.Host("app")})
						require.NoError(t, err)
						t.Cleanup(func() { _ = remote.Close(t.Context()) }) // the context has ended
						source = remote
					}
					load := c.every(100*time.Millisecond, time.Second, func(ctx context.Context) error {
						return source.(kv.Mixed).Weak(level).Write(ctx, kv.Write{Key: "key", Value: "value", Blind: true})
					})
					require.Zero(t, load.failureRate(func() { c.requireFor(10*time.Second, false) }))

					for i := range c.syncs {
						c.syncs[i].Store(int64(1200 * time.Millisecond))
					}
					time.Sleep(20 * time.Second)
					require.InDelta(t, 1, load.failureRate(func() { c.requireFor(10*time.Second, true) }), 0)
					require.Regexp(t, fmt.Sprint("recent ", level, " writes .* this node's disk"), c.reports())

					for i := range c.syncs {
						c.syncs[i].Store(0)
					}
					time.Sleep(25 * time.Second)
					require.Zero(t, load.failureRate(func() { c.requireFor(5*time.Second, false) }))
				})
			})
		}
	}
}

// The tests of causes also follow the advice.

func TestAChainWithASlowDiskNamesIt(t *testing.T) {
	runWatched(t, watchedServices["chain"], func(t *testing.T, c *watchedCluster) {
		slow := (c.leader() + 1) % 3
		load := c.every(100*time.Millisecond, time.Second, c.writes()...)
		c.syncs[slow].Store(int64(1500 * time.Millisecond))
		time.Sleep(10 * time.Second)
		require.InDelta(t, 1, load.failureRate(func() { c.requireFor(20*time.Second, true) }), 0)
		for i, n := range c.nodes {
			cause := "another member's disk"
			if i == slow {
				cause = "this node's disk takes 1.5s for a write"
			}
			require.Contains(t, strings.Join(n.problems(), "\n"), cause)
		}

		// Reads need no disk, and the report must not take the nodes out of service.
		require.NoError(t, c.nodes[c.leader()].log.Ready(t.Context()))

		load.stop()
		stopping, cancel := context.WithTimeout(background, 10*time.Second)
		defer cancel()
		_ = c.nodes[slow].Shutdown(stopping) // its disk may be too slow for a graceful end
		c.nodes = slices.Delete(c.nodes, slow, slow+1)
		load = c.every(100*time.Millisecond, time.Second, c.writes()...)
		time.Sleep(10 * time.Second)
		require.Zero(t, load.failureRate(func() { c.requireFor(5*time.Second, false) }))
	})
}

func TestALeaderWithSlowLinksIsNamed(t *testing.T) {
	runWatched(t, watchedServices["raft"], func(t *testing.T, c *watchedCluster) {
		leader := c.leader()
		follower := c.nodes[(leader+1)%3]
		read := func(ctx context.Context) error { return follower.log.Read(ctx, func() {}) }
		load := c.every(100*time.Millisecond, time.Second, follower.write, read)
		c.delayLinks(leader, 400*time.Millisecond)
		time.Sleep(10 * time.Second)
		require.InDelta(t, 1, load.failureRate(func() { c.requireFor(20*time.Second, true) }), 0)
		reports := c.reports()
		require.Len(t, reports, 2)
		require.Contains(t, reports[0], "recent commands")
		require.Contains(t, reports[1], "recent reads")
		require.Contains(t, reports[0], fmt.Sprint("or of the leader, node ", leader+1))
		for _, n := range c.nodes {
			patient, cancel := context.WithTimeout(background, 20*time.Second)
			require.NoError(t, n.log.Ready(patient))
			require.NoError(t, n.log.Read(patient, func() {}), "a longer deadline helps")
			cancel()
		}

		require.NoError(t, follower.log.Transfer(background, machine.NodeID((leader+1)%3+1)))
		time.Sleep(7 * time.Second)
		require.Zero(t, load.failureRate(func() { c.requireFor(5*time.Second, false) }))
	})
}

// The leader needs 800 ms for a command, so only the client's link makes it late.
func TestTheLinkToARemoteClientCounts(t *testing.T) {
	for _, name := range []string{"raft", "chain"} {
		runWatched(t, watchedServices[name], func(t *testing.T, c *watchedCluster) {
			load := c.every(100*time.Millisecond, time.Second, doing(c.dial(), ""))
			c.requireFor(5*time.Second, false)
			leader := c.leader()
			c.delayLinks(leader, 400*time.Millisecond)
			c.net.Delay("app", hostOf(leader), 400*time.Millisecond, 400*time.Millisecond)
			c.net.Delay(hostOf(leader), "app", 400*time.Millisecond, 400*time.Millisecond)
			time.Sleep(15 * time.Second)
			require.InDelta(t, 1, load.failureRate(func() { c.requireFor(30*time.Second, true) }), 0, name)
		})
	}
}

func TestLateQueriesOfARemoteClientAreReported(t *testing.T) {
	runWatched(t, watchedServices["raft"], func(t *testing.T, c *watchedCluster) {
		conn := c.dial()
		c.delayLinks(c.leader(), 400*time.Millisecond)
		c.every(100*time.Millisecond, 500*time.Millisecond, func(ctx context.Context) error {
			_, err := conn.Query(ctx, "")
			return err
		})
		time.Sleep(10 * time.Second)
		require.Len(t, c.reports(), 1)
		require.Regexp(t, "recent reads .* deadlines of about 500ms", c.reports()[0])
	})
}

func TestHealthyClustersReportNoLateCalls(t *testing.T) {
	type story struct {
		service string
		// begin starts calls, of which at least the share failing must fail.
		begin   func(*watchedCluster) *traffic
		failing float64
	}
	const often = 100 * time.Millisecond
	for name, test := range map[string]story{
		"absurdly short deadlines": {"raft", func(c *watchedCluster) *traffic {
			return c.every(often, time.Millisecond, append(c.writes(), doing(c.dial(), ""))...)
		}, 1},
		"one hasty caller among others": {"raft", func(c *watchedCluster) *traffic {
			c.every(often, time.Second, slices.Repeat([]call{doing(c.nodes[0].log, "")}, 2)...)
			c.delayLinks(c.leader(), 100*time.Millisecond)
			return c.every(often, 150*time.Millisecond, c.nodes[0].write)
		}, 1},
		"a remote client that needs 800 ms of its second": {"raft", func(c *watchedCluster) *traffic {
			c.delayLinks(c.leader(), 200*time.Millisecond)
			c.net.Delay("app", hostOf(c.leader()), 400*time.Millisecond, 400*time.Millisecond)
			write := doing(c.dial(), "")
			require.NoError(c.t, write(background))
			return c.every(often, time.Second, write)
		}, 0},
		"callers that cancel": {"raft", func(c *watchedCluster) *traffic {
			return c.every(often, time.Second, func(ctx context.Context) error {
				ctx, cancel := context.WithCancel(ctx)
				defer cancel()
				time.AfterFunc(time.Millisecond, cancel)
				return c.nodes[0].write(ctx)
			})
		}, 1},
		"application errors": {"kv", func(c *watchedCluster) *traffic {
			keys := kv.In[int](kvclient.New(c.dial()), "")
			return c.every(often, time.Second, func(ctx context.Context) error {
				_, err := keys.WithLease(7).Put(ctx, "no such lease", 1)
				return err
			})
		}, 1},
		"waits for a lock": {"locks", func(c *watchedCluster) *traffic {
			require.NoError(c.t, untilShutdown(c.dialLocks().Lock(background, "taken")))
			wait := func(l *lock.Locks) call {
				return func(ctx context.Context) error {
					_, err := l.Lock(ctx, "taken")
					return err
				}
			}
			return c.every(time.Second, 2*time.Second, wait(c.dialLocks()), wait(c.nodes[0].Service.(*tenet.Locks).Locks))
		}, 1},
		"watches without changes": {"kv", func(c *watchedCluster) *traffic {
			return c.every(time.Second, 2*time.Second, watching(kvclient.New(c.dial())), watching(c.nodes[0].Service.(*tenet.KV)))
		}, 1},
		"watches of shards": {"kv/cluster", func(c *watchedCluster) *traffic {
			return c.every(time.Second, 2*time.Second, watching(c.nodes[0].Service.(*cluster.Store)))
		}, 1},
		"a slow function of Read": {"raft", func(c *watchedCluster) *traffic {
			return c.every(time.Second, 200*time.Millisecond, func(ctx context.Context) error {
				return c.nodes[0].log.Read(ctx, func() { time.Sleep(300 * time.Millisecond) })
			})
		}, 0},
		"an election": {"raft", func(c *watchedCluster) *traffic {
			leader := c.leader()
			time.AfterFunc(2*time.Second, func() { c.net.Isolate(hostOf(leader)) })
			return c.every(often, 500*time.Millisecond, c.nodes[(leader+1)%3].write)
		}, 0.01},
		"ten times the sustainable load": {"raft", func(c *watchedCluster) *traffic {
			return c.every(10*time.Millisecond, time.Second, doing(c.nodes[0].log, "50ms"), doing(c.dial(), "50ms"))
		}, 0.8},
		"such a load from remote clients": {"raft", func(c *watchedCluster) *traffic {
			first, second := c.dial(), c.dial()
			return c.every(10*time.Millisecond, time.Second, doing(first, "50ms"), doing(second, "50ms"))
		}, 0.8},
		"such a load with short deadlines": {"raft", func(c *watchedCluster) *traffic {
			return c.every(5*time.Millisecond, 250*time.Millisecond, doing(c.nodes[0].log, "10ms"), doing(c.nodes[1].log, "10ms"), doing(c.dial(), "10ms"))
		}, 0.8},
	} {
		t.Run(name, func(t *testing.T) {
			runWatched(t, watchedServices[test.service], func(t *testing.T, c *watchedCluster) {
				for i := range c.syncs {
					c.syncs[i].Store(int64(2 * time.Millisecond))
				}
				c.requireFor(20*time.Second, false) // it is idle
				load := test.begin(c)
				rate := load.failureRate(func() { c.requireFor(30*time.Second, false) })
				require.GreaterOrEqual(t, rate, test.failing)
			})
		})
	}
}

func watching(source kv.Source) call {
	return func(ctx context.Context) error {
		for _, err := range kv.In[int](source, "").Watch(ctx, 0) {
			if err != nil {
				return err
			}
		}
		return nil
	}
}

//go:build extended

package pinning_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// balancer is the network of a client that reaches only a load balancer. A firewall drops
// its packets to the nodes' own addresses.
type balancer struct {
	transport.Network
	// retries means that the balancer skips a node that refuses the connection.
	retries bool
	// open means that there is no firewall.
	open atomic.Bool

	mu       sync.Mutex
	backends []string
	turn     int
}

const balancerAddress = "balancer:7000"

func (b *balancer) Dial(ctx context.Context, address string) (conn net.Conn, err error) {
	if address != balancerAddress {
		// As with TCP, a dial repeats its first packet until one gets through.
		for !b.open.Load() {
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
		return b.Network.Dial(ctx, address)
	}
	b.mu.Lock()
	b.turn = (b.turn + 1) % len(b.backends)
	backends := slices.Concat(b.backends[b.turn:], b.backends[:b.turn])
	b.mu.Unlock()
	for _, backend := range addressesOf(backends...) {
		if conn, err = b.Network.Dial(ctx, backend); err == nil || !b.retries {
			break
		}
	}
	return conn, err
}

func (b *balancer) set(backends ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.backends = backends
}

func startLocks(ctx context.Context, c tenet.Config) (tenet.Service, error) {
	return tenet.StartLocks(ctx, c, lock.Config{})
}

// dialLocks returns a client that adds a key by taking and releasing its lock.
func dialLocks(w *world, addresses []string, network transport.Network) (client, error) {
	conn := replicated.NewClient(addresses, replicated.ClientConfig{Network: network})
	w.t.Cleanup(func() { require.NoError(w.t, conn.Close()) })
	locks, err := lock.New(conn, lock.Config{})
	return client{
		add: func(ctx context.Context, key string) error {
			held, err := locks.Lock(ctx, key)
			if err != nil {
				return err
			}
			return held.Unlock(ctx)
		},
		has: func(ctx context.Context, key string) bool {
			_, err := locks.Who(ctx, key)
			return err == nil
		},
	}, err
}

// startPlacedStore starts a store in which a node has only some of the shards.
func startPlacedStore(ctx context.Context, c tenet.Config) (tenet.Service, error) {
	config := cluster.Config{Config: c}
	config.Eventual.Partitions = 1
	config.ReplicationFactor = 3
	config.Splits = []string{"2", "4", "6"}
	return cluster.Start(ctx, config)
}

var fiveHosts = []string{"p0", "p1", "p2", "p3", "p4"}

func eachServiceBehindABalancer(t *testing.T, story func(*testing.T, *world)) {
	more := []service{
		{name: "locks", start: startLocks, dial: dialLocks},
		{name: "causal keys", start: startStore, dial: dialStore(kv.Causal)},
		{name: "placed shards", start: startPlacedStore, dial: dialStore(kv.Strong)},
	}
	for _, s := range slices.Concat(services, more) {
		t.Run(s.name, func(t *testing.T) { simulate(t, s, story) })
	}
}

// tally is the result of a client's calls.
type tally struct {
	calls  int
	failed []error
	// slowestKnown leaves out the writes whose outcome is unknown.
	slowest, slowestKnown time.Duration
}

// callDuring writes and reads a key ten times a second, until event returns.
func (w *world) callDuring(c client, event func()) (result tally) {
	ctx, stop := context.WithCancel(context.Background())
	var caller sync.WaitGroup
	caller.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			limited, cancel := context.WithTimeout(context.Background(), 20*time.Second)
			key := fmt.Sprint(result.calls%8, "/", result.calls)
			begun := time.Now()
			err := c.add(limited, key)
			if err != nil {
				result.failed = append(result.failed, err)
			}
			c.has(limited, key) // a weak read may miss the key, so only its time counts
			cancel()
			result.calls++
			result.slowest = max(result.slowest, time.Since(begun))
			if !errors.Is(err, tenet.ErrUnknown) {
				result.slowestKnown = max(result.slowestKnown, time.Since(begun))
			}
		}
	})
	defer caller.Wait()
	defer stop()
	event()
	return result
}

func TestARolloutBehindALoadBalancer(t *testing.T) {
	for _, retries := range []bool{true, false} {
		t.Run(fmt.Sprint("retries=", retries), func(t *testing.T) {
			eachServiceBehindABalancer(t, func(t *testing.T, w *world) {
				disks := w.found(fiveHosts...)
				time.Sleep(30 * time.Second) // virtual: the shards are placed
				network := &balancer{Network: w.net.Host("app"), retries: retries, backends: fiveHosts}
				addresses := []string{balancerAddress}
				if w.name == "counters" {
					addresses = slices.Repeat(addresses, 3) // a call tries each one once
				}
				c, err := w.dial(w, addresses, network)
				require.NoError(t, err)

				result := w.callDuring(c, func() {
					for i, host := range fiveHosts {
						time.Sleep(5 * time.Second)
						require.NoError(t, w.running[host].Shutdown(w.soon()))
						time.Sleep(2 * time.Second)
						w.running[host], err = w.start(w.soon(), w.config(i, disks[i], fiveHosts))
						require.NoError(t, err)
					}
					time.Sleep(5 * time.Second)
				})
				t.Logf("%d calls, %d failed, the slowest took %v", result.calls, len(result.failed), result.slowest)
				require.Less(t, result.slowestKnown, time.Second)
				// With or without a balancer, an eventual write waits for its timeout of 2 s
				// if the owner that was to store it first stops at that moment.
				if w.name == "eventual keys" {
					require.LessOrEqual(t, result.slowest, 2100*time.Millisecond)
				} else {
					require.Less(t, result.slowest, time.Second)
				}
				// Without a session, a write that is in flight when its node stops cannot be retried.
				if slices.Contains([]string{"eventual keys", "causal keys", "counters"}, w.name) {
					require.LessOrEqual(t, len(result.failed), len(fiveHosts))
					result.failed = slices.DeleteFunc(result.failed, func(err error) bool { return errors.Is(err, tenet.ErrUnknown) })
				}
				require.Empty(t, result.failed)
				require.True(t, c.has(w.soon(), "0/0"))
			})
		})
	}
}

// The balancer notices the fault, but keeps the connections that it has made.
func TestAClientOfALoadBalancerLeavesAFaultyNode(t *testing.T) {
	hosts := fiveHosts[:3]
	for name, fault := range map[string]func(*world, *disktest.Disk){
		"partitioned": func(w *world, _ *disktest.Disk) {
			w.net.Isolate("p0")
			w.net.Heal("app", "p0")
			w.net.Heal("p0", "app")
		},
		"stalled disk": func(_ *world, disk *disktest.Disk) { disk.Stall("*") },
	} {
		t.Run(name, func(t *testing.T) {
			eachServiceBehindABalancer(t, func(t *testing.T, w *world) {
				disks := w.found(hosts...)
				network := &balancer{Network: w.net.Host("app"), backends: hosts[:1]}
				c, err := w.dial(w, []string{balancerAddress}, network)
				require.NoError(t, err)
				require.Empty(t, w.callDuring(c, func() { time.Sleep(2 * time.Second) }).failed)

				fault(w, disks[0])
				defer disks[0].Resume()
				network.set(hosts[1:]...)
				w.callDuring(c, func() { time.Sleep(25 * time.Second) })
				later := w.callDuring(c, func() { time.Sleep(2 * time.Second) })
				require.Empty(t, later.failed)
				require.Less(t, later.slowest, time.Second)
			})
		})
	}
}

// The deadline leaves room for a few round trips, but not for a handshake as well.
func TestOneLateCallCausesNoOthers(t *testing.T) {
	const oneWay = 20 * time.Millisecond
	for _, s := range []service{
		{name: "counters", start: startCounters, dial: dialCounters},
		{name: "causal keys", start: startStore, dial: dialStore(kv.Causal)},
		{name: "strong keys", start: startStore, dial: dialStore(kv.Strong)},
	} {
		t.Run(s.name, func(t *testing.T) {
			simulate(t, s, func(t *testing.T, w *world) {
				w.found("p0")
				network := &balancer{Network: w.net.Host("app"), backends: []string{"p0"}}
				w.net.Delay("app", "p0", oneWay, oneWay)
				w.net.Delay("p0", "app", oneWay, oneWay)
				c, err := w.dial(w, []string{balancerAddress}, network)
				require.NoError(t, err)
				require.NoError(t, c.add(w.soon(), "first"))
				hasWithin := func(timeout time.Duration) bool {
					ctx, cancel := context.WithTimeout(t.Context(), timeout)
					defer cancel()
					return c.has(ctx, "first")
				}

				// Reads of strong keys have their own connection, whose first handshake would
				// end exactly at the next deadline.
				require.True(t, c.has(w.soon(), "first"))
				require.False(t, hasWithin(oneWay))
				for i := range 20 {
					require.True(t, hasWithin(5*oneWay), "call %d", i)
				}
			})
		})
	}
}

// The firewall opens, and then the balancer is retired.
func TestAClientOfALoadBalancerFindsTheMembersLater(t *testing.T) {
	eachServiceBehindABalancer(t, func(t *testing.T, w *world) {
		if w.name == "counters" {
			t.Skip("its client does not discover members")
		}
		hosts := fiveHosts[:3]
		w.found(hosts...)
		network := &balancer{Network: w.net.Host("app"), backends: hosts[:1]}
		c, err := w.dial(w, []string{balancerAddress}, network)
		require.NoError(t, err)
		require.Empty(t, w.callDuring(c, func() { time.Sleep(2 * time.Second) }).failed)

		network.open.Store(true)
		time.Sleep(5 * time.Second)
		w.stop("p0")
		time.Sleep(time.Second)
		require.NoError(t, c.add(w.soon(), "later"))
		require.True(t, c.has(w.soon(), "later"))
	})
}

func TestAClientOfALoadBalancerStaysWithItsCluster(t *testing.T) {
	eachServiceBehindABalancer(t, func(t *testing.T, w *world) {
		if w.name == "locks" {
			t.Skip("it has no keys that would show which cluster was called")
		}
		own, strangers := []string{"p0", "p1", "p2"}, []string{"s0", "s1", "s2"}
		disks := w.found(own...)
		w.found(strangers...)
		network := &balancer{Network: w.net.Host("app"), retries: true, backends: own}
		c, err := w.dial(w, []string{balancerAddress}, network)
		require.NoError(t, err)
		require.NoError(t, c.add(w.soon(), "first"))

		// One address of the balancer now belongs to a node of another cluster.
		network.set("p0", "s0", "p1", "p2")
		result := w.callDuring(c, func() {
			for i, host := range own {
				require.NoError(t, w.running[host].Shutdown(w.soon()))
				w.running[host], err = w.start(w.soon(), w.config(i, disks[i], own))
				require.NoError(t, err)
				time.Sleep(5 * time.Second)
			}
		})
		other := w.connect(strangers...)
		for i := range result.calls {
			require.False(t, other.has(w.soon(), fmt.Sprint(i%8, "/", i)), "call %d", i)
		}
	})
}

// The client cannot reach its members directly, so only the balancer can show that they run.
func TestAClientOfALoadBalancerDoesNotFollowAStranger(t *testing.T) {
	own, strangers := []string{"p0", "p1", "p2"}, []string{"s0", "s1", "s2"}
	for name, backends := range map[string][]string{
		"one stranger gets all connections":   {"s0"},
		"its whole cluster gets most of them": slices.Concat(slices.Repeat(strangers, 2), []string{"p1"}),
	} {
		t.Run(name, func(t *testing.T) {
			eachServiceBehindABalancer(t, func(t *testing.T, w *world) {
				if w.name == "locks" {
					t.Skip("it has no keys that would show which cluster was called")
				}
				disks := w.found(own...)
				w.found(strangers...)
				network := &balancer{Network: w.net.Host("app"), backends: own[:1]}
				c, err := w.dial(w, []string{balancerAddress}, network)
				require.NoError(t, err)
				require.NoError(t, c.add(w.soon(), "first"))

				network.set(backends...)
				w.stop("p0") // so that the client has to connect again
				result := w.callDuring(c, func() { time.Sleep(30 * time.Second) })
				other := w.connect(strangers...)
				for i := range result.calls {
					require.False(t, other.has(w.soon(), fmt.Sprint(i%8, "/", i)), "call %d", i)
				}

				w.running["p0"], err = w.start(w.soon(), w.config(0, disks[0], own))
				require.NoError(t, err)
				network.set(own...)
				time.Sleep(10 * time.Second) // virtual: the client connects again
				w.requireWritesTo(c, "second", own...)
			})
		})
	}
}

func TestAClientOfALoadBalancerNeverFollowsAClusterThatIsCreatedAgain(t *testing.T) {
	for _, size := range []int{1, 3} {
		t.Run(fmt.Sprint("nodes=", size), func(t *testing.T) {
			eachService(t, func(t *testing.T, w *world) {
				old, next := fiveHosts[:size], []string{"q0", "q1", "q2"}[:size]
				w.found(old...)
				network := &balancer{Network: w.net.Host("app"), backends: old}
				c, err := w.dial(w, []string{balancerAddress}, network)
				require.NoError(t, err)
				require.NoError(t, c.add(w.soon(), "first"))

				w.stop(old...)
				w.found(next...)
				network.set(next...)
				time.Sleep(10 * time.Second)
				w.requireNoWritesTo(c, next...)
			})
		})
	}
}

// The proxy is like a forwarded port. The client cannot reach the members' own addresses.
func TestAClientOfAProxyToOneNodeNeverFollowsAClusterThatIsCreatedAgain(t *testing.T) {
	eachService(t, func(t *testing.T, w *world) {
		hosts := fiveHosts[:3]
		w.found(hosts...)
		network := &balancer{Network: w.net.Host("app"), backends: hosts[:1]}
		c, err := w.dial(w, []string{balancerAddress}, network)
		require.NoError(t, err)
		require.NoError(t, c.add(w.soon(), "first"))

		w.stop(hosts...)
		w.found(hosts...)
		time.Sleep(10 * time.Second)
		w.requireNoWritesTo(c, hosts...)
	})
}

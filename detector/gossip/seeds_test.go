package gossip

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
)

// site is a network in virtual time. Its members listen on port 1, and are named
// after their hosts.
type site struct {
	*testing.T
	net *transporttest.Net
}

func onSite(t *testing.T, test func(s site)) {
	synctest.Test(t, func(t *testing.T) { test(site{t, transporttest.New(1)}) })
}

// watchedSocket counts the datagrams for each address. The lookup of slow:1
// takes a second, ignores its context, and returns the address of host old.
type watchedSocket struct {
	Socket
	mu   sync.Mutex
	sent map[string]int
}

func (w *watchedSocket) Send(addr string, datagram []byte) error {
	w.mu.Lock()
	w.sent[addr]++
	w.mu.Unlock()
	return w.Socket.Send(addr, datagram)
}

func (w *watchedSocket) Resolve(ctx context.Context, seed string) ([]string, error) {
	if seed == "slow:1" {
		time.Sleep(time.Second)
		return []string{"old:1"}, nil
	}
	return w.Socket.Resolve(ctx, seed)
}

func sentTo(n *Node, addr string) int {
	w := n.config.Socket.(*watchedSocket)
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sent[addr]
}

func (s site) start(host string, c Config) *Node {
	socket, err := s.net.Host(host).ListenDatagrams(":1")
	require.NoError(s, err)
	c.Socket = &watchedSocket{Socket: socket, sent: map[string]int{}}
	if c.Name == "" {
		c.Name = host
	}
	return start(s.T, c)
}

// cluster starts members whose seed is the first of them, and lets them settle.
func (s site) cluster(hosts ...string) (nodes []*Node) {
	for _, host := range hosts {
		nodes = append(nodes, s.start(host, Config{Seeds: []string{hosts[0] + ":1"}}))
	}
	time.Sleep(10 * time.Second)
	return nodes
}

func (s site) join(n *Node, seeds ...string) (int, error) {
	require.NoError(s, n.SetSeeds(seeds...))
	return n.Join(s.Context())
}

func (s site) requireJoin(n *Node, want int, seeds ...string) {
	s.Helper()
	reached, err := s.join(n, seeds...)
	require.NoError(s, err)
	require.Equal(s, want, reached)
}

func namesAt(n *Node) string {
	var names []string
	for _, m := range n.Members() {
		names = append(names, m.Name)
	}
	return strings.Join(names, " ")
}

func TestSeedsArriveLater(t *testing.T) {
	onSite(t, func(s site) {
		s.cluster("a", "b", "c")
		n := s.start("n", Config{})
		s.requireJoin(n, 0)
		s.requireJoin(n, 0, "n:1")
		time.Sleep(time.Minute)

		s.net.Host("silent")
		s.net.Name("alias", "a")
		s.requireJoin(n, 2, "n:1", "a:1", "alias:1", "b:1", "silent:1", "unknown:1")
		require.Equal(s, "a b c n", namesAt(n))
	})
}

func TestJoinReturnsWithTheMembersOfEverySeed(t *testing.T) {
	onSite(t, func(s site) {
		nodes := slices.Concat(s.cluster("a", "b"), s.cluster("c", "d"), s.cluster("e", "f"))
		s.net.Delay("e", "b", 100*time.Millisecond, 100*time.Millisecond)
		s.requireJoin(nodes[1], 2, "c:1", "e:1")
		require.Equal(s, "a b c d e f", namesAt(nodes[1]))
		time.Sleep(15 * time.Second)
		for _, n := range nodes {
			require.Equal(s, "a b c d e f", namesAt(n))
		}
	})
}

func TestANewSeedIsRetriedWithoutJoin(t *testing.T) {
	onSite(t, func(s site) {
		nodes := s.cluster("a", "b")
		require.NoError(s, nodes[1].SetSeeds("c:1"))
		time.Sleep(time.Minute)
		nodes = append(nodes, s.cluster("c", "d")...)
		time.Sleep(30 * time.Second)
		for _, n := range nodes {
			require.Equal(s, "a b c d", namesAt(n))
		}
	})
}

func TestJoinSaysWhyNoSeedWasReached(t *testing.T) {
	for _, c := range []struct {
		want   string
		config Config
		seeds  []string
	}{
		{"no response from a:2 and 1 more", Config{}, []string{"a:2", "a:3", "n:1"}},
		{"cannot resolve the seed unknown:1", Config{}, []string{"unknown:1", "n:1"}},
		{"cannot resolve the seed unknown:1", Config{}, []string{"unknown:1"}},
		{"the seed a:1 has another cluster label, key", Config{Cluster: "other"}, []string{"a:1"}},
		{"the seed a:1 has another cluster label, key", Config{Keys: [][]byte{oldKey}}, []string{"a:1"}},
		{"Advertise on the seed, and on this member (nowhere:1)", Config{Advertise: "nowhere:1"}, []string{"a:1"}},
	} {
		onSite(t, func(s site) {
			s.cluster("a", "b")
			n := s.start("n", c.config)
			reached, err := s.join(n, c.seeds...)
			require.ErrorContains(s, err, c.want)
			require.Zero(s, reached)
			if c.config.Advertise == "" {
				time.Sleep(time.Minute)
				require.Equal(s, "n", namesAt(n))
			}
		})
	}
}

func TestJoinReportsItsProgressWhenItsContextEnds(t *testing.T) {
	for _, c := range []struct {
		want    string
		reached int
		seeds   []string
	}{
		{"still resolving", 0, []string{"slow:1"}},
		{"no response from n:2", 0, []string{"n:2"}},
		{"cannot resolve the seed unknown:1", 0, []string{"n:2", "unknown:1"}},
		{"the seed foreign:1 has another cluster label", 0, []string{"foreign:1"}},
		{"check Advertise on the seed", 0, []string{"hidden:1"}},
		{"has reached a seed", 1, []string{"a:1", "n:2"}},
	} {
		onSite(t, func(s site) {
			s.cluster("a")
			s.start("foreign", Config{Cluster: "other"})
			s.start("hidden", Config{Advertise: "nowhere:1"})
			n := s.start("n", Config{})
			require.NoError(s, n.SetSeeds(c.seeds...))

			ctx, cancel := context.WithTimeout(s.Context(), 500*time.Millisecond)
			defer cancel()
			reached, err := n.Join(ctx)
			require.ErrorIs(s, err, context.DeadlineExceeded)
			require.ErrorContains(s, err, c.want)
			require.Equal(s, c.reached, reached)
		})
	}
}

func TestEachMissingListDelaysJoinBySixIntervals(t *testing.T) {
	onSite(t, func(s site) {
		s.cluster("a", "b", "c")
		n := s.start("n", Config{Advertise: "nowhere:1"})
		begun := time.Now()
		_, err := s.join(n, "a:1", "b:1", "c:1")
		require.ErrorContains(s, err, "check Advertise")
		// The first pull may wait an interval for that of the handshake.
		require.InDelta(s, 3*6+1, time.Since(begun).Seconds(), 1) // virtual
	})
}

func TestJoinDoesNotCountAMemberThatHasJustFailed(t *testing.T) {
	onSite(t, func(s site) {
		b := s.cluster("a", "b")[1]
		s.net.Isolate("a")
		begun := time.Now()
		_, err := b.Join(s.Context())
		require.ErrorContains(s, err, "no response from a:1")
		require.LessOrEqual(s, time.Since(begun), 3*time.Second) // virtual
	})
}

func TestJoinLosesANameConflict(t *testing.T) {
	onSite(t, func(s site) {
		s.cluster("a", "b")
		_, err := s.join(s.start("n", Config{Name: "b"}), "a:1")
		require.ErrorIs(s, err, ErrNameTaken)
	})
}

func TestARemovedSeedIsNotContacted(t *testing.T) {
	for _, rest := range [][]string{nil, {"n:1"}} {
		onSite(t, func(s site) {
			s.net.Host("old")
			n := s.start("n", Config{Seeds: []string{"old:1"}})
			time.Sleep(500 * time.Millisecond) // within the first greeting
			require.NoError(s, n.SetSeeds(rest...))
			before := sentTo(n, "old:1")
			require.Positive(s, before)
			time.Sleep(10 * time.Minute)
			require.Equal(s, before, sentTo(n, "old:1"))

			health := n.Health(s.Context())
			require.Equal(s, rest != nil, health.Ready)
			if rest == nil {
				require.Contains(s, fmt.Sprint(health.Problems), "call SetSeeds")
			}
		})
	}
}

// While it was a seed, the address would have merged the clusters.
func TestTheAddressOfARemovedSeedIsNotTrusted(t *testing.T) {
	onSite(t, func(s site) {
		nodes := s.cluster("a", "b")
		require.NoError(s, nodes[0].Close())
		time.Sleep(10 * time.Second)
		require.NoError(s, nodes[1].SetSeeds("b:1"))
		s.cluster("x", "a")
		time.Sleep(10 * time.Minute)
		require.Equal(s, "b", namesAt(nodes[1]))
	})
}

func TestJoinFollowsSeedsThatChangeDuringALookup(t *testing.T) {
	onSite(t, func(s site) {
		s.cluster("old")
		s.cluster("new")
		n := s.start("n", Config{Seeds: []string{"slow:1"}})
		time.AfterFunc(500*time.Millisecond, func() { assert.NoError(s, n.SetSeeds("new:1")) })
		reached, err := n.Join(s.Context())
		require.NoError(s, err)
		require.Equal(s, 1, reached)
		require.Equal(s, "n new", namesAt(n))
		require.Zero(s, sentTo(n, "old:1"))
	})
}

func TestRepeatingTheSeedsDoesNotRestartJoin(t *testing.T) {
	onSite(t, func(s site) {
		n := s.start("n", Config{Seeds: []string{"n:3", "n:2"}})
		for i := range 5 {
			time.AfterFunc(time.Duration(i)*time.Second, func() { assert.NoError(s, n.SetSeeds("n:2", "n:3", "n:2")) })
		}
		ctx, cancel := context.WithTimeout(s.Context(), 4*time.Second)
		defer cancel()
		_, err := n.Join(ctx)
		require.ErrorContains(s, err, "no response")
		time.Sleep(5 * time.Second)
	})
}

func TestJoinEndsEarly(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(n *Node) error
		want error
	}{
		"with its context":     {func(*Node) error { return nil }, context.DeadlineExceeded},
		"on Close":             {(*Node).Close, ErrClosed},
		"on Shutdown":          {func(n *Node) error { return n.Shutdown(context.Background()) }, ErrClosed},
		"if no seeds remain":   {func(n *Node) error { return n.SetSeeds() }, nil},
		"if only it is a seed": {func(n *Node) error { return n.SetSeeds("n:1") }, nil},
	} {
		onSite(t, func(s site) {
			n := s.start("n", Config{Seeds: []string{"n:2"}})
			time.AfterFunc(500*time.Millisecond, func() { assert.NoError(s, c.end(n)) })
			ctx, cancel := context.WithTimeout(s.Context(), time.Second)
			defer cancel()
			reached, err := n.Join(ctx)
			require.ErrorIs(s, err, c.want, name)
			require.Zero(s, reached)
		})
	}
}

func TestBadSeedsChangeNothing(t *testing.T) {
	onSite(t, func(s site) {
		b := s.cluster("a", "b")[1]
		err := b.SetSeeds("c:1", "10.0.0.1", "c:0", "", strings.Repeat("x", 259)+":1")
		for _, want := range []string{`"10.0.0.1", expected a host and a port`, `"c:0"`, `""`, "261 bytes, expected at most 260"} {
			require.ErrorContains(s, err, want)
		}
		require.ErrorContains(s, b.SetSeeds(slices.Repeat([]string{"c:1"}, maxSeeds+1)...), "at most 1024")
		reached, err := b.Join(s.Context())
		require.NoError(s, err)
		require.Equal(s, 1, reached)
	})
}

func TestJoinFindsOneSeedAmongTheMost(t *testing.T) {
	onSite(t, func(s site) {
		s.cluster("z")
		seeds := []string{"z:1"}
		for port := 2; len(seeds) < maxSeeds; port++ {
			seeds = append(seeds, fmt.Sprint("n:", port))
		}
		begun := time.Now()
		s.requireJoin(s.start("n", Config{}), 1, seeds...)
		require.LessOrEqual(s, time.Since(begun), maxSeeds/64*3*time.Second) // virtual
	})
}

// SetSeeds and the timer begin rounds of greetings, which must not delay Join.
func TestSilentSeedsDelayJoinByThreeIntervalsForEvery64(t *testing.T) {
	for _, batches := range []int{1, 3} {
		onSite(t, func(s site) {
			var seeds []string
			for i := range batches * 64 {
				seeds = append(seeds, fmt.Sprint("n:", 2+i))
			}
			n := s.start("n", Config{})
			require.NoError(s, n.SetSeeds(seeds...))
			synctest.Wait()

			begun := time.Now()
			_, err := n.Join(s.Context())
			require.ErrorContains(s, err, "no response")
			require.LessOrEqual(s, time.Since(begun), time.Duration(batches)*3*time.Second) // virtual
		})
	}
}

func TestSeedsThatRespondAreNotWarnedAbout(t *testing.T) {
	onSite(t, func(s site) {
		var log logtest.Log
		socket, err := s.net.Host("n").ListenDatagrams(":1")
		require.NoError(s, err)
		n, err := Start(Config{Socket: socket, Logger: log.Logger(slog.LevelWarn)})
		require.NoError(s, err)
		defer func() { require.NoError(s, n.Close()) }()
		s.cluster("a")
		time.Sleep(time.Minute)
		s.requireJoin(n, 1, "a:1")
		require.Empty(s, log.Lines())
	})
}

func TestSeedsChangeConcurrentlyOverUDP(t *testing.T) {
	// The long interval lets a handshake survive a stall of the machine.
	config := Config{Listen: "127.0.0.1:0", Interval: 5 * time.Second}
	a, b, n := start(t, config), start(t, config), start(t, config)
	lists := [][]string{{a.Self().Addr}, {b.Self().Addr}, {a.Self().Addr, b.Self().Addr}}

	var callers sync.WaitGroup
	for _, seeds := range lists {
		callers.Go(func() {
			for range 20 {
				assert.NoError(t, n.SetSeeds(seeds...)) //nolint:testifylint // require must not run on this goroutine
				reached, err := n.Join(t.Context())
				assert.NoError(t, err) //nolint:testifylint // as above
				assert.Positive(t, reached)
			}
		})
	}
	callers.Wait()

	require.NoError(t, n.SetSeeds(lists[2]...))
	reached, err := n.Join(t.Context())
	require.NoError(t, err)
	require.Equal(t, 2, reached)
	require.Len(t, n.Members(), 3)

	for _, seeds := range lists {
		callers.Go(func() {
			var err error
			for err == nil {
				if err = n.SetSeeds(seeds...); err == nil {
					_, err = n.Join(t.Context())
				}
			}
			assert.ErrorIs(t, err, ErrClosed)
		})
	}
	require.NoError(t, n.Close())
	callers.Wait()
}

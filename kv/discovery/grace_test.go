package discovery_test

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
)

const (
	ttl   = 2 * time.Second
	grace = 30 * time.Second
	// expiry is enough for a lease to expire, and for clients to see that.
	expiry = 2 * ttl
)

// site is a registry with servers and clients on their own hosts, in virtual time.
// A server's host is also its address.
type site struct {
	*testing.T
	network *transporttest.Net
	node    *replicated.Node
	admin   *client.Store

	// faults has the probes of the servers that do not respond.
	faults   sync.Map
	mu       sync.Mutex
	reported []error
}

func onSite(t *testing.T, story func(*site)) {
	synctest.Test(t, func(t *testing.T) {
		s := &site{T: t, network: transporttest.NewLocal(1)}
		service := client.NewService()
		var err error
		s.node, err = replicated.Start(t.Context(), service, replicated.Config{
			ID: 1, Peers: replicated.Peers{1: "registry:7000"}, Logger: slog.New(slog.DiscardHandler),
			Folder: disktest.New(1).Folder(), Network: s.network.Host("registry"),
		})
		require.NoError(t, err)
		t.Cleanup(func() { _ = s.node.Close(context.Background()) })
		s.admin = client.New(service.At(s.node))
		story(s)
	})
}

func (s *site) dial(host string) *client.Store {
	conn, err := replicated.Dial(s.Context(), []string{"registry:7000"}, replicated.ClientConfig{Network: s.network.Host(host)})
	require.NoError(s, err)
	s.Cleanup(func() { _ = conn.Close() })
	return client.New(conn)
}

func (s *site) serve(key, host string) *discovery.Registration {
	r, err := discovery.RegisterWithGrace(s.Context(), s.dial(host), key, balance.Backend{Address: host}, ttl, grace)
	require.NoError(s, err)
	s.Cleanup(func() { _ = r.Close(s.Context()) }) // it only stops, because the context has ended
	return r
}

func (s *site) probe(ctx context.Context, b balance.Backend) error {
	if fault, found := s.faults.Load(b.Address); found {
		return fault.(func(context.Context) error)(ctx)
	}
	return nil
}

func refuse(context.Context) error { return errors.New("connection refused") }

func (s *site) feed(store kv.Source, prefix string, probe discovery.Probe) *balance.Pool {
	pool := balance.New(nil, balance.RoundRobin)
	stop, err := discovery.FeedWithProbe(s.Context(), store, prefix, pool, probe, func(err error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.reported = append(s.reported, err)
	})
	require.NoError(s, err)
	s.Cleanup(stop)
	return pool
}

func (s *site) reports() []error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reported
}

func addresses(pool *balance.Pool) (all []string) {
	for _, b := range pool.Status() {
		all = append(all, b.Address)
	}
	return all
}

// expect checks the pool after some time.
func (s *site) expect(after time.Duration, pool *balance.Pool, want ...string) {
	s.Helper()
	time.Sleep(after)
	require.Equal(s, want, addresses(pool))
}

func TestPartitionedServersStayForTheirGrace(t *testing.T) {
	onSite(t, func(s *site) {
		s.serve("api/a", "a")
		s.serve("api/b", "b")
		plain := s.feed(s.admin, "api/", nil)
		var lists [][]balance.Backend
		var following sync.WaitGroup
		following.Go(func() {
			for list, err := range discovery.FollowBackends(within(s.T, expiry+grace/2), s.admin, "api/", s.probe) {
				if err == nil {
					lists = append(lists, list)
				}
			}
		})
		pool := s.feed(s.admin, "api/", s.probe)

		for range 2 { // each expiry has its own grace
			s.network.Isolate("a")
			s.network.Isolate("b")
			s.expect(expiry, plain)
			s.expect(grace-expiry, pool, "a", "b")
			s.expect(expiry, pool)
			s.network.Rejoin("a")
			s.network.Rejoin("b")
			s.expect(20*time.Second, pool, "a", "b")
			s.expect(0, plain, "a", "b")
		}
		following.Wait()
		require.Equal(s, [][]balance.Backend{balance.Backends("a", "b")}, lists, "no server was missing even for a moment")
		require.Len(s, s.reports(), 4)
		for _, err := range s.reports() {
			require.ErrorIs(s, err, discovery.ErrExpired)
		}
	})
}

func TestAnExpiredServerIsUsedOnlyWhileItResponds(t *testing.T) {
	for name, fault := range map[string]func(context.Context) error{
		"refused":           refuse,
		"deadline exceeded": func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
		"panic":             func(context.Context) error { panic("in the probe") },
	} {
		t.Run(name, func(t *testing.T) {
			logtest.Default(t)
			onSite(t, func(s *site) {
				s.serve("api/a", "a")
				s.serve("api/b", "b")
				pool := s.feed(s.admin, "api/", s.probe)
				s.faults.Store("a", fault)
				s.expect(expiry, pool, "a", "b") // a registered server is not probed

				s.network.Isolate("a")
				s.expect(expiry+2*time.Second, pool, "b")
				time.Sleep(10 * time.Second)
				require.Len(s, s.reports(), 1, "a wrong probe must not stay unnoticed")
				require.ErrorContains(s, s.reports()[0], `"api/a" has expired, and is not used while its probe fails`)
				require.ErrorContains(s, s.reports()[0], name)
				require.NotErrorIs(s, s.reports()[0], discovery.ErrExpired)
				s.faults.Delete("a")
				s.expect(4*time.Second, pool, "a", "b")
			})
		})
	}
}

func TestGraceEndsAlthoughAProbeNeverReturns(t *testing.T) {
	onSite(t, func(s *site) {
		s.serve("api/a", "a")
		pool := s.feed(s.admin, "api/", func(context.Context, balance.Backend) error {
			<-s.Context().Done()
			return nil
		})
		s.network.Isolate("a")
		s.expect(expiry+grace, pool)
	})
}

func TestAClientThatStartsDuringAPartition(t *testing.T) {
	onSite(t, func(s *site) {
		s.serve("api/a", "a")
		s.serve("api/dead", "dead")
		s.faults.Store("dead", refuse)
		s.network.Isolate("a")
		s.network.Isolate("dead")
		time.Sleep(expiry)
		slowProbe := func(ctx context.Context, b balance.Backend) error {
			time.Sleep(time.Second)
			return s.probe(ctx, b)
		}
		require.Equal(s, []string{"a"}, addresses(s.feed(s.admin, "api/", slowProbe)))

		time.Sleep(2*(ttl+grace) + time.Second)
		left, _, err := kv.In[any](s.admin, "").All(s.Context())
		require.NoError(s, err)
		require.Empty(s, left, "the records expire too")
		require.Empty(s, addresses(s.feed(s.admin, "api/", slowProbe)))
	})
}

// Here and below, a server that leaves still responds.
func TestAServerThatDeregistersLeavesAtOnce(t *testing.T) {
	for _, prefix := range []string{"api/", ""} {
		onSite(t, func(s *site) {
			a := s.serve("api/a", "a")
			pool := s.feed(s.admin, prefix, s.probe)
			require.NoError(s, a.Close(s.Context()))
			synctest.Wait()
			require.Empty(s, addresses(pool))
			require.Empty(s, s.reports())
		})
	}
}

// A remote client polls, so it sees the changes of the two keys in either order.
func TestARemoteClientTakesNoDeregistrationForAnExpiry(t *testing.T) {
	onSite(t, func(s *site) {
		pool := s.feed(s.dial("client"), "api/", s.probe)
		for i := range 10 {
			a := s.serve("api/a", "a")
			s.expect(time.Second+time.Duration(i)*17*time.Millisecond, pool, "a")
			require.NoError(s, a.Close(s.Context()))
			s.expect(200*time.Millisecond, pool)
		}
		require.Empty(s, s.reports())
	})
}

func TestAServerDeregistersDuringItsGrace(t *testing.T) {
	onSite(t, func(s *site) {
		a := s.serve("api/a", "a")
		pool := s.feed(s.admin, "api/", s.probe)
		s.network.Isolate("a")
		s.expect(expiry, pool, "a")
		require.Error(s, a.Close(within(s.T, time.Second)))
		s.expect(time.Second, pool, "a")

		s.network.Rejoin("a")
		require.NoError(s, a.Close(s.Context()))
		synctest.Wait()
		require.Empty(s, addresses(pool))
	})
}

// forgetful is a store whose watchers miss all events. They fail when compacted is
// closed, and the next ones work.
type forgetful struct {
	kv.Store
	compacted chan struct{}
}

func (f forgetful) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	select {
	case <-f.compacted:
		return f.Store.Watch(ctx, span, from)
	default:
	}
	return func(yield func(kv.Change, error) bool) {
		<-f.compacted
		yield(kv.Change{}, kv.ErrCompacted)
	}
}

func TestAClientThatMissedTheEventsTellsExpiryFromDeregistration(t *testing.T) {
	onSite(t, func(s *site) {
		s.serve("api/expires", "expires")
		leaves := s.serve("api/leaves", "leaves")
		behind := forgetful{s.admin, make(chan struct{})}
		pools := []*balance.Pool{s.feed(behind, "api/", s.probe), s.feed(s.dial("client"), "api/", s.probe)}

		s.network.Isolate("client")
		s.network.Isolate("expires")
		require.NoError(s, leaves.Close(s.Context()))
		time.Sleep(expiry)
		for _, pool := range pools {
			s.expect(0, pool, "expires", "leaves")
		}
		close(behind.compacted)
		s.network.Rejoin("client")
		time.Sleep(grace / 3)
		for _, pool := range pools {
			s.expect(0, pool, "expires")
		}
	})
}

// Earlier releases have only Register.
func TestAServerWithoutARecordGetsNoGrace(t *testing.T) {
	onSite(t, func(s *site) {
		r, err := discovery.Register(s.Context(), s.dial("a"), "api/a", balance.Backend{Address: "a"}, ttl)
		require.NoError(s, err)
		defer func() { _ = r.Close(within(s.T, time.Second)) }() // it is partitioned
		pool := s.feed(s.admin, "api/", s.probe)
		s.expect(0, pool, "a")
		s.network.Isolate("a")
		s.expect(expiry, pool)
	})
}

func TestTheRecordOfADeadServerDoesNotKeepItsSuccessor(t *testing.T) {
	onSite(t, func(s *site) {
		s.serve("api/first", "a")
		pool := s.feed(s.admin, "api/", s.probe)
		s.network.Isolate("a")
		time.Sleep(expiry)

		second, err := discovery.RegisterWithGrace(s.Context(), s.admin, "api/second", balance.Backend{Address: "a"}, ttl, grace)
		require.NoError(s, err)
		s.expect(time.Second, pool, "a")
		require.NoError(s, second.Close(s.Context()))
		s.expect(time.Millisecond, pool)
	})
}

// A crashed server is rolled back to a version that uses Register.
func TestTheRecordOfADeadServerGivesNoGraceToItsKey(t *testing.T) {
	for _, address := range []string{"a", "elsewhere"} {
		for _, downtime := range []time.Duration{0, expiry} {
			onSite(t, func(s *site) {
				s.serve("api/a", "a")
				pool := s.feed(s.admin, "api/", s.probe)
				s.network.Isolate("a")
				time.Sleep(downtime)

				successor, err := discovery.Register(s.Context(), s.admin, "api/a", balance.Backend{Address: address}, ttl)
				require.NoError(s, err)
				s.expect(time.Second, pool, address)
				require.NoError(s, successor.Close(s.Context()))
				s.expect(time.Second, pool)

				// The next version writes the same record again, and has its own grace.
				next, err := discovery.RegisterWithGrace(s.Context(), s.dial("next"), "api/a", balance.Backend{Address: "a"}, ttl, grace)
				require.NoError(s, err)
				defer func() { _ = next.Close(within(s.T, time.Second)) }() // it is partitioned
				s.network.Isolate("next")
				s.expect(expiry, pool, "a")
			})
		}
	}
}

func TestRemovingAServerByHand(t *testing.T) {
	onSite(t, func(s *site) {
		s.serve("api/a", "a")
		s.serve("api/b", "b")
		pool := s.feed(s.admin, "api/", s.probe)
		for _, key := range []string{discovery.GracePrefix + "api/a", "api/a", "api/b"} {
			_, err := kv.In[any](s.admin, "").Delete(s.Context(), key)
			require.NoError(s, err)
		}
		s.expect(time.Millisecond, pool, "b")
		s.expect(grace, pool) // although b keeps renewing its record
	})
}

func TestInvalidGrace(t *testing.T) {
	onSite(t, func(s *site) {
		for _, invalid := range []time.Duration{-1, 0, 25 * time.Hour} {
			_, err := discovery.RegisterWithGrace(s.Context(), s.admin, "api/a", balance.Backend{}, ttl, invalid)
			require.ErrorContains(s, err, "no Address")
			require.ErrorContains(s, err, "expected more than 0 and at most 24h")
		}
		put(s.T, s.admin, discovery.GracePrefix+"api/a", `{"Backend": {"Address": "a"}}`)
		require.Empty(s, addresses(s.feed(s.admin, "api/", s.probe)))
		require.ErrorContains(s, errors.Join(s.reports()...), `invalid value of "tenet/grace/api/a": grace is 0s`)
	})
}

func TestFollowBackendsEndsWithTheStore(t *testing.T) {
	onSite(t, func(s *site) {
		var last error
		for _, last = range discovery.FollowBackends(s.Context(), s.admin, "api/", s.probe) {
			_ = s.node.Close(s.Context())
		}
		require.ErrorIs(s, last, replicated.ErrClosed)
	})
}

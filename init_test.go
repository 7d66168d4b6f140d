package tenet_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	counter "github.com/tenet-go/tenet/counter/group"
	counters "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/kv/cluster"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	lock "github.com/tenet-go/tenet/lock/client"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/replicated"
	commit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// calls are those of a service that must not succeed on an empty node.
type calls = map[string]func(context.Context) error

// callsOfStore returns a write and the reads of each consistency.
func callsOfStore(s kv.Source, levels ...kv.Consistency) calls {
	all := calls{}
	for _, level := range levels {
		m := kv.In[int](s, level.String()+"/", level)
		all["put "+level.String()] = func(ctx context.Context) error { return second(m.Put(ctx, "k", 1)) }
		all["list "+level.String()] = func(ctx context.Context) error {
			_, _, err := m.All(ctx)
			return err
		}
	}
	return all
}

var callers = map[string]func(tenet.Config) (tenet.Service, calls, error){
	"kv": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := tenet.StartKV(background, c)
		all := callsOfStore(s, kv.Strong)
		all["stale"] = func(ctx context.Context) error { return second(s.Node().ReadStale(ctx, func() {})) }
		return s, all, err
	},
	"cluster": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := cluster.Start(background, cluster.Config{Config: c})
		return s, callsOfStore(s, kv.Strong, kv.Causal, kv.Eventual), err
	},
	"locks": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := tenet.StartLocks(background, c, lock.Config{})
		return s, calls{"lock": func(ctx context.Context) error { return untilShutdown(s.TryLock(ctx, "l")) }}, err
	},
	"counter": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := tenet.StartCounter(background, c, counter.Config{})
		return s, calls{
			"add":   func(ctx context.Context) error { return s.Add(ctx, 1) },
			"value": func(ctx context.Context) error { return second(s.Value(ctx)) },
		}, err
	},
	"counters": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := tenet.StartCounters(background, c, counters.Config{})
		return s, calls{
			"add":   func(ctx context.Context) error { return second(s.Add(ctx, counters.Key{Name: "k"}, 1)) },
			"value": func(ctx context.Context) error { return second(s.Value(ctx, counters.Key{Name: "k"})) },
			"len":   func(ctx context.Context) error { return second(s.Len(ctx)) },
		}, err
	},
	"causal": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := tenet.StartCausal(background, c, causal.Config{})
		return s, callsOfWeak(s), err
	},
	"eventual": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := tenet.StartEventual(background, c, eventual.Config{})
		return s, callsOfWeak(s), err
	},
	"register": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := tenet.StartRegister[int](background, c, register.Config{})
		return s, calls{"join": func(ctx context.Context) error { return s.Join(ctx) }}, err
	},
	"commit": func(c tenet.Config) (tenet.Service, calls, error) {
		s, err := tenet.StartCommit(background, c, commit.Config{Manager: manager{}})
		return s, calls{"begin": func(ctx context.Context) error { return second(s.Begin(ctx)) }}, err
	},
	"detector": func(c tenet.Config) (tenet.Service, calls, error) {
		c.SegmentBytes = 0 // it has no such setting
		s, err := tenet.StartDetector(background, c, detector.Config{})
		return s, calls{"members": func(ctx context.Context) error { return second(s.Members(ctx)) }}, err
	},
}

func callsOfWeak(s kv.Weak) calls {
	return calls{
		"write": func(ctx context.Context) error { return s.Write(ctx, kv.Write{Key: "k"}) },
		"read":  func(ctx context.Context) error { return second(s.Read(ctx, "k")) },
		"keys":  func(ctx context.Context) error { return second(s.Keys(ctx, "")) },
	}
}

// problemsOf returns what a service reports, and fails the test if it is ready.
func problemsOf(t *testing.T, s tenet.Service) string {
	if s, ok := s.(interface {
		Health(context.Context) host.Health
	}); ok {
		health := s.Health(inTenSeconds(t))
		require.False(t, health.Ready)
		return strings.Join(health.Problems, "; ")
	}
	if member, ok := s.(interface{ Node() *replicated.Node }); ok {
		require.ErrorIs(t, member.Node().Ready(inTenSeconds(t)), tenet.ErrNoCluster)
		status, err := member.Node().Status()
		require.NoError(t, err)
		return strings.Join(status.Problems(), "; ")
	}
	err := s.(*cluster.Store).Ready(inTenSeconds(t))
	require.Error(t, err)
	return err.Error()
}

// A single node is the hardest case, because it needs no peer for a quorum.
func TestNoServiceServesBeforeItsInit(t *testing.T) {
	for name, start := range callers {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network, disk := transporttest.New(1), disktest.New(1)
				s, all, err := start(simulated(1, 1, disk, network))
				require.NoError(t, err)
				for call, try := range all {
					err := try(inTenSeconds(t))
					require.ErrorIs(t, err, tenet.ErrNoCluster, call)
					require.NotErrorIs(t, err, tenet.ErrUnknown, call)
				}
				require.Contains(t, problemsOf(t, s), "Is its volume mounted?")
				began := time.Now()
				require.NoError(t, s.Shutdown(inTenSeconds(t)))
				require.Less(t, time.Since(began), time.Second)

				s, all, err = start(simulated(1, 1, disk, network))
				require.NoError(t, err)
				client := replicated.ClientConfig{Network: network.Host("operator")}
				if name == "detector" {
					client.Cluster = "detector"
				}
				created, err := tenet.Init(t.Context(), "node1:1", client) // that of locks takes a minute
				require.NoError(t, err)
				require.False(t, created.Existed)
				for call, try := range all {
					require.NoError(t, try(inTenSeconds(t)), call)
				}
				require.NoError(t, s.Shutdown(inTenSeconds(t)))
			})
		})
	}
}

func TestAClientOfAnEmptyNodeIsToldWhy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.New(1)
		s, err := tenet.StartKV(background, simulated(1, 3, disktest.New(1), network))
		require.NoError(t, err)
		_, err = replicated.Dial(inTenSeconds(t), []string{"node1:1", "node2:1"}, replicated.ClientConfig{Network: network.Host("app")})
		require.ErrorIs(t, err, tenet.ErrNoCluster)
		require.ErrorContains(t, err, "node 2 does not respond")
		require.NoError(t, s.Shutdown(inTenSeconds(t)))
	})
}

package cluster

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	counter "github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	kvclient "github.com/tenet-go/tenet/kv/client"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	commit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// These tests combine services on one data directory, as this package does.

func alone() replicated.Config {
	return replicated.Config{
		ID: 1, Cluster: "test", Peers: replicated.Peers{1: "node1:1"}, SegmentBytes: 1 << 16,
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("node1"),
	}
}

func failure[T any](_ T, err error) error { return err }

var three = replicated.Peers{1: "node1:1", 2: "node2:1", 3: "node3:1"}

func TestAFirstStartThatAServiceRefusesCanBeCorrected(t *testing.T) {
	ctx := context.Background()
	for says, start := range map[string]func(*replicated.Server) error{
		"-100ns": func(s *replicated.Server) error {
			return failure(counter.Start(s.Host(), counter.Config{Interval: -100}))
		},
		"-200ns": func(s *replicated.Server) error {
			return failure(register.Open[int](s.Host(), register.Config{RetryInterval: -200}))
		},
		"cceptor": func(s *replicated.Server) error {
			return failure(commit.Start(s.Host(), commit.Config{Acceptors: three.IDs()}))
		},
		"LogBytes": func(s *replicated.Server) error { return failure(causal.Start(s.Host(), causal.Config{LogBytes: -1})) },
		"ReadQuorum": func(s *replicated.Server) error {
			return failure(eventual.Start(s.Host(), eventual.Config{ReadQuorum: 4}))
		},
		"split": func(s *replicated.Server) error {
			return failure(shard.Start(ctx, s, shard.Config{Splits: []string{"b", "a"}}))
		},
		"app is nil": func(s *replicated.Server) error { return failure(s.Start(ctx, 1, nil)) },
	} {
		t.Run(says, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := alone()
				s, err := replicated.Open(c)
				require.NoError(t, err)
				require.ErrorContains(t, start(s), says)
				require.NoError(t, s.Close())

				c.Peers, c.Limits = three, rsm.DefaultLimits
				s, err = replicated.Open(c)
				require.NoError(t, err)
				require.NoError(t, s.Close())
				require.Equal(t, three.IDs(), s.Host().Identity().Nodes)
			})
		})
	}
}

// Release 20c9781 has accepted these settings.
func TestExtremeSettingsGetAWarning(t *testing.T) {
	for name, c := range map[string]struct {
		election, counter, register, eventual, heartbeat time.Duration
		limits                                           rsm.Limits
	}{
		"short ElectionTimeout":   {election: 1000},
		"long ElectionTimeout":    {election: 100 * 365 * 24 * time.Hour},
		"short Interval":          {counter: 100},
		"long Interval":           {eventual: math.MaxInt64},
		"short RetryInterval":     {register: 200},
		"short Heartbeat":         {heartbeat: 50 * time.Microsecond},
		"huge Limits.Outstanding": {limits: rsm.Limits{Sessions: 9, Outstanding: math.MaxInt64, Idle: 1000}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var warnings strings.Builder
				defer log.SetOutput(log.Writer())
				log.SetOutput(&warnings) // the output of slog.Default
				config := alone()
				config.ElectionTimeout, config.Limits = c.election, c.limits
				config.Logger = slog.Default()
				s, err := replicated.Open(config)
				require.NoError(t, err)
				n, err := s.Start(t.Context(), 1, lock.NewService())
				require.NoError(t, err)
				require.NoError(t, failure(counter.Start(s.Host(), counter.Config{ID: 2, Interval: c.counter})))
				require.NoError(t, failure(register.Open[int](s.Host(), register.Config{Group: 3, RetryInterval: c.register})))
				require.NoError(t, failure(eventual.Start(s.Host(), eventual.Config{ID: 4, Interval: c.eventual, Heartbeat: c.heartbeat})))
				require.NoError(t, failure(n.Do(t.Context(), "5")))
				require.NoError(t, s.Close())
				synctest.Wait()
				require.Regexp(t, "WARN .*"+strings.Fields(name)[1], warnings.String())
			})
		})
	}
}

func TestOnlyAnUnusedDirectoryIsCorrected(t *testing.T) {
	for story, corrected := range map[string]bool{"fail": true, "fail, restart, fail": true, "run": false, "fail, run": false, "run, fail": false, "run, restart, fail": false} {
		synctest.Test(t, func(t *testing.T) {
			a := alone()
			c := host.Config{ID: 1, Cluster: "test", Listen: ":1", SegmentBytes: 1 << 16, Folder: a.Folder, Network: a.Network}
			h, err := host.Open(c)
			require.NoError(t, err)
			for step := range strings.SplitSeq(story, ", ") {
				switch step {
				case "fail":
					require.Error(t, failure(counter.Start(h, counter.Config{ID: 1, Interval: -1})))
				case "run":
					n, err := counter.Start(h, counter.Config{})
					require.NoError(t, err)
					require.NoError(t, n.Add(t.Context(), 1))
				default:
					require.NoError(t, h.Close())
					h, err = host.Open(c)
					require.NoError(t, err)
				}
			}
			require.NoError(t, h.Close())
			c.Peers = map[machine.NodeID]string(three)
			if h, err = host.Open(c); err == nil {
				require.NoError(t, h.Close())
			}
			require.Equal(t, corrected, err == nil, "%s: %v", story, err)
		})
	}
}

// unnamed hides the optional methods of an application.
type unnamed struct{ rsm.StateMachine }

// use runs an application, by Start or as the first of a Server, and gives it a
// command.
func use(t *testing.T, c replicated.Config, server bool, app rsm.StateMachine, command string) error {
	start := func() (*replicated.Node, error) { return replicated.Start(t.Context(), app, c) }
	if server {
		s, err := replicated.Open(c)
		require.NoError(t, err)
		defer func() { require.NoError(t, s.Close()) }()
		require.NoError(t, failure(s.Start(t.Context(), 2, lock.NewService())))
		start = func() (*replicated.Node, error) { return s.Start(t.Context(), 1, app) }
	}
	n, err := start()
	if err != nil {
		return err
	}
	require.NoError(t, failure(n.Do(t.Context(), command)))
	return n.Close(t.Context())
}

func TestADirectoryKnowsItsApplicationUnderStartAndOpen(t *testing.T) {
	apps := []func() rsm.StateMachine{
		func() rsm.StateMachine { return kvclient.NewService() },
		func() rsm.StateMachine { return lock.NewService() },
		func() rsm.StateMachine { return unnamed{lock.NewService()} },
	}
	for i, app := range apps {
		for _, server := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				c := alone()
				require.NoError(t, use(t, c, server, app(), "5"))
				for j, other := range apps {
					if err := use(t, c, !server, other(), "5"); i == j {
						require.NoError(t, err)
					} else {
						require.ErrorIs(t, err, host.ErrSettings)
					}
				}
				require.NoError(t, use(t, c, server, app(), "5"))
			})
		}
	}
}

func TestAnOldDirectoryAdoptsOnlyAnApplicationThatKnowsItsCommands(t *testing.T) {
	pass := kv.Command{Do: kv.Pass{}}.Encode()
	for _, log := range []replicated.Log{replicated.Raft, replicated.MultiPaxos} {
		synctest.Test(t, func(t *testing.T) {
			c := alone()
			c.Log = log
			old := func(command string) {
				require.NoError(t, use(t, c, false, unnamed{kvclient.NewService()}, command))
				require.NoError(t, replicated.ForgetSetting(c, "application"))
			}
			old("5")
			require.ErrorContains(t, use(t, c, false, kvclient.NewService(), pass), "kv recognizes none of the commands")
			require.ErrorIs(t, use(t, c, false, lock.NewService(), pass), host.ErrSettings)
			require.ErrorIs(t, use(t, c, true, kvclient.NewService(), pass), host.ErrSettings)
			old(pass) // its own application still starts
			require.NoError(t, use(t, c, false, kvclient.NewService(), pass))
		})
	}
}

func TestANamedApplicationRefusesTheDirectoryOfAnotherService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := alone()
		s, err := replicated.Open(c)
		require.NoError(t, err)
		n, err := counter.Start(s.Host(), counter.Config{})
		require.NoError(t, err)
		require.NoError(t, n.Add(t.Context(), 1))
		require.NoError(t, s.Close())
		for range 2 {
			require.ErrorIs(t, use(t, c, false, kvclient.NewService(), ""), host.ErrSettings)
		}
	})
}

func TestShardsBecomeACluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := Config{Config: alone()}
		small(&c)
		s, err := replicated.Open(c.Config)
		require.NoError(t, err)
		shards, err := shard.Start(t.Context(), s, shard.Config{})
		require.NoError(t, err)
		time.Sleep(5 * time.Second) // virtual
		require.NoError(t, errors.Join(shards.Close(t.Context()), s.Close()))
		store, err := Start(t.Context(), c)
		require.NoError(t, err)
		require.NoError(t, store.Close(t.Context()))
	})
}

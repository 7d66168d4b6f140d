package tenet_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet"
	counter "github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/kv/cluster"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc"
	commit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	_ tenet.Service = (*replicated.Node)(nil)
	_ tenet.Service = (*shard.Store)(nil)
)

var background = context.Background()

func inTenSeconds(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(background, 10*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// A starter starts a service, and returns a call that needs the node's disk.
type starter func(tenet.Config) (s tenet.Service, write func() error, err error)

func second[T any](_ T, err error) error { return err }

var services = map[string]starter{
	"kv": func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartKV(background, c)
		return s, func() error { return second(kv.In[int](s, "").Put(background, "k", 1)) }, err
	},
	"cluster": func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := cluster.Start(background, cluster.Config{Config: c})
		return s, func() error { return second(kv.In[int](s, "").Put(background, "k", 1)) }, err
	},
	"locks": func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartLocks(background, c, lock.Config{})
		return s, func() error { return untilShutdown(s.RLock(background, "l")) }, err
	},
	"counter": func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartCounter(background, c, counter.Config{})
		return s, func() error { return s.Add(background, 1) }, err
	},
	"causal": func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartCausal(background, c, causal.Config{})
		return s, func() error { return s.Write(background, kv.Write{Key: "k"}) }, err
	},
	"eventual": func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartEventual(background, c, eventual.Config{})
		return s, func() error { return s.Write(background, kv.Write{Key: "k"}) }, err
	},
	"register": func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartRegister[int](background, c, register.Config{})
		if err == nil && len(c.Peers) == 1 {
			err = joinRegister(s)
		} else if err == nil {
			go joinRegister(s) //nolint:errcheck // it waits for the other nodes, and the write fails without it
		}
		return s, func() error { return s.Update(background, func(n int) (int, error) { return n + 1, nil }) }, err
	},
	"commit": func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartCommit(background, c, commit.Config{Manager: manager{}})
		return s, func() error {
			txn, err := s.Begin(background)
			if err == nil {
				_, err = txn.Enlist(background, c.ID, "work")
			}
			if err != nil {
				return err
			}
			return txn.Commit(background)
		}, err
	},
}

func joinRegister(r *register.Register[int]) error {
	if err := r.Join(background); !errors.Is(err, register.ErrJoined) {
		return err
	}
	return nil
}

type manager struct{}

func (manager) Enlist(twopc.Txn, string) (string, error) { return "", nil }
func (manager) Restore(twopc.Txn, string) error          { return nil }
func (manager) Commit(twopc.Txn, string) error           { return nil }
func (manager) Abort(twopc.Txn) error                    { return nil }
func (manager) Forget(twopc.Txn)                         {}

func simulated(id machine.NodeID, nodes int, disk *disktest.Disk, network *transporttest.Net) tenet.Config {
	c := tenet.Config{ID: id, Peers: tenet.Peers{}, Folder: disk.Folder(), Network: network.Host(fmt.Sprint("node", id))}
	c.SegmentBytes = 64 << 10
	for n := range machine.NodeID(nodes) {
		c.Peers[n+1] = fmt.Sprintf("node%d:1", n+1)
	}
	return c
}

// running is the only node of a cluster, after its first write.
type running struct {
	tenet.Service
	write func() error
	disk  *disktest.Disk
}

func runOne(t *testing.T, start starter, disk *disktest.Disk) running {
	s, write, err := start(simulated(1, 1, disk, transporttest.NewLocal(1)))
	require.NoError(t, err)
	require.NoError(t, write())
	require.NoError(t, s.Err())
	synctest.Wait()
	return running{s, write, disk}
}

func forEach(t *testing.T, test func(t *testing.T, name string, start starter)) {
	for name, start := range services {
		t.Run(name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, name, start) }) })
	}
}

// async calls f in a goroutine, and returns when it has ended or is blocked.
func async(f func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	synctest.Wait()
	return result
}

func TestThreeNodesServe(t *testing.T) {
	forEach(t, func(t *testing.T, _ string, start starter) {
		network := transporttest.NewLocal(1)
		var nodes []running
		for id := range machine.NodeID(3) {
			s, write, err := start(simulated(id+1, 3, disktest.New(1), network))
			require.NoError(t, err)
			nodes = append(nodes, running{Service: s, write: write})
		}
		time.Sleep(time.Second) // virtual time, in which they connect
		require.NoError(t, nodes[0].write())
		for _, n := range nodes {
			require.NoError(t, n.Shutdown(background))
		}
	})
}

func TestTheLastNodeOfALockServiceStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, start := transporttest.NewLocal(1), services["locks"]
		first, _, err := start(simulated(1, 2, disktest.New(1), network))
		require.NoError(t, err)
		last, err := tenet.StartLocks(background, simulated(2, 2, disktest.New(2), network), lock.Config{TTL: 30 * time.Second})
		require.NoError(t, err)
		held, err := last.Lock(background, "l")
		require.NoError(t, err)
		require.NoError(t, first.Shutdown(background))
		ctx, cancel := context.WithTimeout(background, time.Minute)
		defer cancel()
		require.ErrorIs(t, held.Unlock(inTenSeconds(t)), tenet.ErrUnknown)
		require.ErrorContains(t, last.Shutdown(ctx), "until its TTL expires")
		require.NoError(t, ctx.Err())
	})
}

func TestShutdownWaitsForRequestsInFlight(t *testing.T) {
	forEach(t, func(t *testing.T, name string, start starter) {
		s := runOne(t, start, disktest.New(1))
		s.disk.Stall("*")
		inFlight := async(s.write)
		shutdown := async(func() error { return s.Shutdown(background) })
		require.Empty(t, shutdown)
		s.disk.Resume()
		if err := <-inFlight; name == "locks" { // Shutdown ends the waits for locks
			require.ErrorIs(t, err, lock.ErrReleased)
		} else {
			require.NoError(t, err)
		}
		require.NoError(t, <-shutdown)
		<-s.Done()
		require.ErrorIs(t, s.Err(), tenet.ErrClosed)
		err := s.write()
		require.ErrorIs(t, err, tenet.ErrClosed)
		require.ErrorIs(t, err, tenet.ErrNotApplied)
		require.NoError(t, s.Shutdown(background), "a second call")
		require.NoError(t, runOne(t, start, s.disk).Shutdown(background), "the data directory is unlocked")
	})
}

// A blind write reads first, and Keys makes a request for each page.
func TestShutdownWaitsForCallsOfSeveralRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := disktest.New(1)
		s, err := tenet.StartEventual(background, simulated(1, 1, disk, transporttest.NewLocal(1)), eventual.Config{Sloppy: true})
		require.NoError(t, err)
		write := func() error { return s.Write(background, kv.Write{Key: "k", Blind: true}) }
		require.NoError(t, write())
		disk.Stall("*")
		first, next := async(write), async(write)
		shutdown := async(func() error { return s.Shutdown(background) })
		_, late := s.Keys(background, "")
		disk.Resume()
		require.ErrorIs(t, late, tenet.ErrClosed, "not an empty list")
		require.NoError(t, errors.Join(<-first, <-next, <-shutdown))
	})
}

func TestShutdownEndsWithItsContext(t *testing.T) {
	forEach(t, func(t *testing.T, _ string, start starter) {
		s := runOne(t, start, disktest.New(1))
		s.disk.Stall("*")
		inFlight := async(s.write)
		ctx, cancel := context.WithTimeout(background, 100*time.Millisecond)
		defer cancel()
		require.Error(t, s.Shutdown(ctx))
		<-s.Done()
		require.Error(t, <-inFlight)
		s.disk.Resume()
		time.Sleep(time.Minute) // virtual time, in which the stalled write ends
	})
}

func TestWaitReturnsTheFailure(t *testing.T) {
	forEach(t, func(t *testing.T, _ string, start starter) {
		s := runOne(t, start, disktest.New(1))
		s.disk.FailSync("*")
		require.Error(t, s.write())
		err := tenet.Wait(background, s)
		require.ErrorContains(t, err, "disk")
		require.NotErrorIs(t, err, tenet.ErrClosed)
		require.Equal(t, err, s.Err())
	})
}

func TestDataDirectoryOfAnotherServiceIsRefused(t *testing.T) {
	for _, application := range []string{"", "shop"} {
		named := func(start starter) starter {
			return func(c tenet.Config) (tenet.Service, func() error, error) {
				c.Application = application
				return start(c)
			}
		}
		forEach(t, func(t *testing.T, name string, start starter) {
			s := runOne(t, named(start), disktest.New(1))
			require.NoError(t, s.Shutdown(background))
			for other, start := range services {
				// Application replaces the only name that a kv/cluster stores.
				if other != name && (application == "" || name != "cluster" && other != "cluster") {
					_, _, err := named(start)(simulated(1, 1, s.disk, transporttest.NewLocal(1)))
					require.Error(t, err, "%s, named %q", other, application)
				}
			}
			require.NoError(t, runOne(t, named(start), s.disk).Shutdown(background))
		})
	}
}

func TestAnotherGroupIDIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := runOne(t, services["counter"], disktest.New(1))
		require.NoError(t, s.Shutdown(background))
		_, err := tenet.StartCounter(background, simulated(1, 1, s.disk, transporttest.NewLocal(1)), counter.Config{ID: 1})
		require.ErrorContains(t, err, "group ID is 0 in the data directory, but 1")
	})
}

func TestDetector(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := simulated(1, 1, disktest.New(1), transporttest.NewLocal(1))
		c.SegmentBytes = 0
		d, err := tenet.StartDetector(background, c, detector.Config{})
		require.NoError(t, err)
		members, err := d.Members(background)
		require.NoError(t, err)
		require.Len(t, members, 1)
		require.NoError(t, d.Err())
		ctx, cancel := context.WithTimeout(background, time.Second)
		defer cancel()
		require.NoError(t, tenet.Wait(ctx, d))
		require.ErrorIs(t, d.Err(), tenet.ErrClosed)
	})
}

func TestSettingsWithoutEffectAreRefused(t *testing.T) {
	c := tenet.Config{ID: 2, Dir: t.TempDir(), Peers: tenet.Peers{1: "a:1"}, Join: true, Leases: true, Log: replicated.Raft}
	_, err := tenet.StartCounter(background, c, counter.Config{})
	require.ErrorContains(t, err, "does not use Join, Log, Leases")
	require.ErrorContains(t, err, "no address for this node (ID 2)")
	_, err = tenet.StartCausal(background, c, causal.Config{})
	require.ErrorContains(t, err, "does not use Log, Leases")
}

func TestBackupOfAStoreCanBeRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := runOne(t, services["kv"], disktest.New(1))
		var backup bytes.Buffer
		require.NoError(t, s.Service.(*tenet.KV).Node().Backup(background, &backup))
		require.NoError(t, s.Shutdown(background))

		c := simulated(1, 1, disktest.New(2), transporttest.NewLocal(1))
		require.NoError(t, replicated.Restore(c, &backup))
		restored, err := tenet.StartKV(background, c)
		require.NoError(t, err)
		found, err := kv.In[int](restored, "").Get(background, "k")
		require.NoError(t, err)
		require.Equal(t, 1, found.Value)
		require.NoError(t, restored.Shutdown(background))
	})
}

// untilShutdown takes the results of a request for a lock, and unlocks it when a shutdown asks for that.
func untilShutdown(held *lock.Held, err error) error {
	if err == nil {
		context.AfterFunc(held.Context(), func() { _ = held.Unlock(background) }) // Shutdown repeats a release that fails
	}
	return err
}

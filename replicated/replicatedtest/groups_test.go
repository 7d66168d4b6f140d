//go:build extended

package replicatedtest_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

type ids = []machine.NodeID

// warnings counts log messages.
type warnings struct{ atomic.Int64 }

func (w *warnings) Write(b []byte) (int, error) {
	w.Add(1)
	return len(b), nil
}

func TestJoinedNodesCreateAGroup(t *testing.T) {
	farmsOfBothLogs(t, 1, func(t *testing.T, f *farm) {
		var logged warnings
		f.change = func(c *replicated.Config) {
			c.Logger = slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelWarn}))
		}
		for id := machine.NodeID(2); id <= 4; id++ {
			f.join(id)
		}
		client := replicated.NewClient([]string{addressOf(4), addressOf(2)}, replicated.ClientConfig{Group: 100, Network: f.net.Host("client")})
		defer func() { require.NoError(t, client.Close()) }()
		_, err := client.Do(f.within(3*time.Second), "1")
		require.ErrorIs(t, err, replicated.ErrNotApplied)
		require.ErrorContains(t, err, "does not run group 100")

		f.create(2, 100, 4, 3, 2)
		time.Sleep(10 * time.Second) // virtual
		begun := time.Now()
		f.add(f.create(3, 100, 2, 3, 4), 1)
		require.Less(t, time.Since(begun), time.Second/2, "virtual time: no election timeout has passed")
		f.add(client, 2)
		f.add(f.create(4, 100, 2, 3, 4), 3)
		require.Zero(t, logged.Load())

		for id := machine.NodeID(2); id <= 4; id++ {
			f.crash(id)
			f.open(id)
			require.Equal(t, []uint64{100}, f.servers[id].Groups())
		}
		f.start(2, 100)
		n := f.create(3, 100, 2, 3, 4)
		f.add(n, 4)
		f.add(client, 5)

		spare := f.create(1, 100, 2, 3, 4) // not an initial member
		require.NoError(t, n.Add(f.within(time.Minute), replicated.Member{ID: 1, Address: addressOf(1)}))
		f.add(spare, 6)
		require.NoError(t, client.Demote(f.within(time.Minute), 4))
		require.NoError(t, n.Demote(f.within(time.Minute), 4))
		require.ErrorIs(t, n.Demote(f.within(time.Minute), 9), replicated.ErrMembers)
		f.add(n, 7)
		require.Equal(t, replicated.Member{ID: 4, Kind: replicated.Learner, Address: addressOf(4)}, n.Members()[3])

		time.Sleep(3 * time.Second) // virtual
		f.net.Isolate("client")
		time.Sleep(20 * time.Second)
		for id := range f.servers {
			host := replicatedtest.Host(id)
			require.False(t, f.net.Blocked("client", host) || f.net.Blocked(host, "client"), "an idle client causes no traffic")
		}
		f.net.Rejoin("client")
		for id := range f.servers { // it must notice that its node is silent
			if host := replicatedtest.Host(id); f.net.Connected("client", host) {
				f.net.Isolate(host)
			}
		}
		f.add(client, 8)
	})
}

// S05: no ID is used twice, however it was retired.
func TestDestroyedGroupsStayDestroyed(t *testing.T) {
	runFarm(t, replicated.Raft, 1, func(t *testing.T, f *farm) {
		ctx := t.Context()
		f.add(f.start(1, 2), 1)
		f.add(f.start(1, 15), 1)
		running := f.create(1, 10, 1)
		f.create(1, 20, 1)
		for want, members := range map[string]ids{"already runs": {1}, "was created with the members": {1, 2}, "no voter": {}, "each once": {1, 1}} {
			_, err := f.servers[1].Create(ctx, 20, members, newCounter())
			require.ErrorContains(t, err, want)
		}
		_, err := f.servers[1].Create(ctx, 15, ids{1}, newCounter())
		require.ErrorContains(t, err, "already exists")
		for _, group := range []uint64{2, 10, 10, 30} {
			require.NoError(t, f.servers[1].Destroy(ctx, group))
		}
		_, err = running.Do(ctx, "1")
		require.ErrorIs(t, err, replicated.ErrNotApplied)
		for range 2 {
			for _, group := range []uint64{2, 10, 11, 30} {
				_, err := f.servers[1].Start(ctx, group, newCounter())
				require.ErrorIs(t, err, replicated.ErrDestroyed, group)
				_, err = f.servers[1].Create(ctx, group, ids{1}, newCounter())
				require.ErrorIs(t, err, replicated.ErrDestroyed, group)
			}
			f.crash(1)
			f.open(1)
		}
		f.add(f.start(1, 15), 2)
		require.Equal(t, []uint64{20}, f.servers[1].Groups())

		f.crash(1)
		for _, name := range []string{"NODE-GROUPS", "NODE-GROUPS.copy"} {
			require.NoError(t, f.disks[1].Folder().Remove(name))
		}
		_, err = replicated.Open(f.config(1))
		require.ErrorContains(t, err, "NODE-GROUPS is missing")
	})
}

func TestGroupsThatComeAndGoLeaveNothing(t *testing.T) {
	runFarm(t, replicated.Raft, 1, func(t *testing.T, f *farm) {
		f.add(f.create(1, 10, 1), 1)
		f.crash(1)
		f.open(1) // group 10 stays unopened
		var used int64
		for group := uint64(11); group < 211; group++ {
			n := f.create(1, group, 1)
			for i := range 3 {
				f.add(n, i+1)
			}
			require.NoError(t, f.servers[1].Destroy(t.Context(), group))
			if group <= 110 {
				used = max(used, f.disks[1].Used())
			}
		}
		require.LessOrEqual(t, f.disks[1].Used(), used)
		require.Equal(t, []string{"blobs-1", "blobs-10", "log"}, f.directories(1))
		f.add(f.start(1, 10), 2)
	})
}

// fused is a directory whose disk crashes before a given operation.
type fused struct {
	disk.Folder
	step func()
}

func (f fused) Create(name string) (disk.File, error) { f.step(); return f.Folder.Create(name) }
func (f fused) Rename(from, to string) error          { f.step(); return f.Folder.Rename(from, to) }
func (f fused) Remove(name string) error              { f.step(); return f.Folder.Remove(name) }
func (f fused) Sync() error                           { f.step(); return f.Folder.Sync() }

func (f fused) Sub(name string) (disk.Folder, error) {
	f.step()
	sub, err := f.Folder.Sub(name)
	return fused{sub, f.step}, err
}

// S02 and S06: a crash before any operation on a directory, or after the last one,
// leaves a group as it was before the call or as it is after it.
func TestCreateAndDestroyAreAtomic(t *testing.T) {
	outcomes := map[string]bool{}
	for steps, done := int64(1), false; !done; steps++ {
		runFarm(t, replicated.Raft, 1, func(t *testing.T, f *farm) {
			var left atomic.Int64
			f.crash(1)
			f.disks[1] = disktest.New(uint64(steps))
			f.change = func(c *replicated.Config) {
				c.Folder = fused{c.Folder, func() {
					if left.Add(-1) == 0 {
						f.disks[1].Crash()
					}
				}}
			}
			f.open(1)
			synctest.Wait()
			left.Store(steps)
			n, err := f.servers[1].Create(t.Context(), 10, ids{1}, newCounter())
			created, sum := err == nil, 0
			if created {
				pause := left.Swap(-1)
				for ; pause > 0 && sum < 12; sum++ { // enough for a snapshot
					f.add(n, sum+1)
				}
				synctest.Wait()
				left.Store(pause)
				err = f.servers[1].Destroy(t.Context(), 10)
			}
			done = left.Swap(-1) > 0
			f.crash(1)
			f.open(1)
			switch s := f.servers[1]; {
			case s.Host().Destroyed(10):
				outcomes["destroyed"] = true
				require.True(t, created)
				require.Equal(t, []string{"blobs-1", "log"}, f.directories(1))
				require.NotContains(t, s.Host().Recorded(), uint64(10))
			case len(s.Groups()) == 1:
				outcomes[fmt.Sprint("intact with ", sum)] = true
				require.Error(t, err)
				f.add(f.start(1, 10), sum+1)
			default:
				outcomes["absent"] = true
				require.False(t, created)
				f.add(f.create(1, 10, 1), 1)
			}
		})
	}
	require.Equal(t, map[string]bool{"absent": true, "intact with 0": true, "intact with 12": true, "destroyed": true}, outcomes)
}

func TestToolsReadCreatedGroups(t *testing.T) {
	farmsOfBothLogs(t, 1, func(t *testing.T, f *farm) {
		hasCatalog := func() bool {
			var identity struct {
				Catalog bool `json:"catalog"`
			}
			text, err := metafile.Read(f.disks[1].Folder(), "IDENTITY")
			require.NoError(t, err)
			require.NoError(t, json.Unmarshal(text, &identity))
			return identity.Catalog
		}
		require.False(t, hasCatalog())
		f.join(2)
		f.join(3)
		nodes := map[machine.NodeID]*replicated.Node{}
		for id := range machine.NodeID(3) {
			f.create(id+1, 10, 1, 2, 3)
			nodes[id+1] = f.create(id+1, 11, 1, 2, 3)
			require.NoError(t, f.servers[id+1].Destroy(t.Context(), 10))
		}
		require.True(t, hasCatalog())
		f.add(nodes[3], 1)

		f.crash(3)
		require.NoError(t, replicated.Repair(f.config(3)))
		f.open(3)
		f.add(f.start(3, 11), 2)
		_, err := f.create(3, 12, 3).Do(f.within(10*time.Second), "1")
		require.ErrorIs(t, err, replicated.ErrNotApplied, "a repaired node may have voted in the group")
		require.NoError(t, f.servers[3].DeclareNew(13))
		f.add(f.create(3, 13, 3), 1)

		require.NoError(t, nodes[2].Read(f.within(time.Minute), func() {}))
		for id := range machine.NodeID(3) {
			f.crash(id + 1)
		}
		left, err := replicated.Inspect(f.config(2))
		require.NoError(t, err)
		require.Len(t, left.Groups, 2)
		require.EqualValues(t, 11, left.Groups[1].Group)
		require.Len(t, left.Groups[1].Members, 3)

		require.NoError(t, replicated.Recover(f.config(2)))
		f.change = func(c *replicated.Config) { c.Peers = replicated.Peers{2: addressOf(2)} }
		f.open(2)
		f.add(f.start(2, 11), 3)
		_, err = f.servers[2].Start(t.Context(), 10, newCounter())
		require.ErrorIs(t, err, host.ErrDestroyed)
	})
}

func TestRecoverDropsNoGroupOfAnotherSurvivor(t *testing.T) {
	farmsOfBothLogs(t, 2, func(t *testing.T, f *farm) {
		f.create(1, 10, 1)
		f.create(1, 12, 1)
		f.add(f.create(2, 11, 2), 1)
		f.add(f.create(2, 13, 2), 1)
		f.crash(1)
		f.crash(2)
		recoverFirst := func() error { return replicated.Recover(f.config(1), f.config(2)) }
		destroyAtSecond := func(group uint64) {
			f.open(2)
			require.NoError(t, f.servers[2].Destroy(t.Context(), group))
			f.crash(2)
		}

		require.ErrorContains(t, recoverFirst(), "node 2 has group 11, which node 1 has destroyed or never had")
		destroyAtSecond(11)
		require.ErrorContains(t, recoverFirst(), "node 2 has created group 13, and node 1 has not")
		destroyAtSecond(13)
		require.NoError(t, recoverFirst())
	})
}

func TestCompactMayBeRepeated(t *testing.T) {
	farmsOfBothLogs(t, 1, func(t *testing.T, f *farm) {
		require.NoError(t, f.create(1, 10, 1, 2).Compact(), "the log is empty")
		n := f.first[1]
		f.add(n, 1)
		require.NoError(t, n.Compact())
		require.NoError(t, n.Compact())
		require.NoError(t, f.servers[1].Close())
		require.ErrorIs(t, n.Compact(), replicated.ErrClosed)
		left, err := replicated.Inspect(f.config(1))
		require.NoError(t, err)
		require.NotZero(t, left.Groups[0].Snapshot)
	})
}

// Such a group would run until the next start, which would erase it.
func TestAGroupCannotStartWhileCreateSkipsIt(t *testing.T) {
	var before atomic.Pointer[func()] // the next operation on the data directory
	f := &farm{t: t, log: replicated.Raft, founders: 1, net: transporttest.NewLocal(1), disks: map[machine.NodeID]*disktest.Disk{}}
	f.change = func(c *replicated.Config) {
		c.Folder = fused{c.Folder, func() {
			if step := before.Swap(nil); step != nil {
				(*step)()
			}
		}}
	}
	s, err := replicated.Open(f.config(1))
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Close()) }()
	require.NoError(t, s.Host().CreateGroup(10, ids{1}))
	started := make(chan struct{})
	start := func() {
		go func() {
			defer close(started)
			_, err = s.Start(t.Context(), 15, newCounter())
		}()
		select {
		case <-started:
		case <-time.After(100 * time.Millisecond): // it waits for CreateGroup
		}
	}
	before.Store(&start)
	require.NoError(t, s.Host().CreateGroup(20, ids{1}))
	<-started
	require.ErrorIs(t, err, replicated.ErrDestroyed)
}

func TestCreateKeepsAGroupThatHasOnlyRecords(t *testing.T) {
	runFarm(t, replicated.Raft, 1, func(t *testing.T, f *farm) {
		f.add(f.start(1, 15), 1)
		f.crash(1)
		// Earlier releases left the directory empty, and some tools do not copy such a directory.
		dir, err := f.disks[1].Folder().Sub("blobs-15")
		require.NoError(t, err)
		_ = dir.Remove("RESULTS") // the crash may have removed it
		require.NoError(t, f.disks[1].Folder().Remove("blobs-15"))
		f.open(1)
		f.create(1, 10, 1)
		f.create(1, 20, 1)
		f.add(f.start(1, 15), 2)
	})
}

package hashicorp_test

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// fleet is servers that restart and move. Server a is the first leader.
type fleet struct {
	*testing.T
	net   *transporttest.Net
	disks map[string]*disktest.Disk
	// listed is Config.Servers, or nil to use Config.Address.
	listed []raft.Server
	// adjust, if not nil, changes the configuration of later starts.
	adjust  func(*hashicorp.Config)
	a, b, c *server
}

func runFleet(t *testing.T, listed bool, test func(*fleet)) { runAdjustedFleet(t, listed, nil, test) }

func runAdjustedFleet(t *testing.T, listed bool, adjust func(*hashicorp.Config), test func(*fleet)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{T: t, net: transporttest.NewLocal(1), disks: map[string]*disktest.Disk{}, adjust: adjust}
		if listed {
			f.listed = []raft.Server{named("a"), named("b"), named("c")}
		}
		f.a, f.b, f.c = f.start("a", "a"), f.start("b", "b"), f.start("c", "c")
		if !listed {
			require.NoError(t, f.a.BootstrapCluster(raft.Configuration{Servers: []raft.Server{f.a.Server, f.b.Server, f.c.Server}}).Error())
		}
		f.elect()
		f.replicate(f.b, f.c)
		test(f)
	})
}

// elect makes a the leader.
func (f *fleet) elect() {
	f.await(func() bool {
		_, _ = f.b.LeadershipTransferToServer("a", "").Error(), f.c.LeadershipTransferToServer("a", "").Error()
		return f.a.State() == raft.Leader
	})
}

func (f *fleet) start(id, on string) *server {
	s, err := f.tryStart(id, on)
	require.NoError(f, err)
	f.Cleanup(func() { require.NoError(f, s.Shutdown().Error()) })
	return s
}

func (f *fleet) tryStart(id, on string) (*server, error) {
	if f.disks[id] == nil {
		f.disks[id] = disktest.New(1)
	}
	s := &server{Server: raft.Server{ID: raft.ServerID(id), Address: named(on).Address}, fsm: &list{}}
	c := hashicorp.Config{LocalID: s.ID, Address: s.Address, Node: replicated.Config{
		Folder: f.disks[id].Folder(), Network: f.net.Host(on), SegmentBytes: 64 << 10, SnapshotBytes: 4 << 10, Logger: slog.New(slog.DiscardHandler),
	}}
	if f.listed != nil {
		c.Address, c.Servers, c.NoShutdownOnRemove = "", slices.Clone(f.listed), true
		c.Servers[id[0]-'a'] = s.Server
	}
	if f.adjust != nil {
		f.adjust(&c)
	}
	var err error
	s.Raft, err = hashicorp.NewRaft(c, s.fsm)
	return s, err
}

func (f *fleet) await(condition func() bool) {
	f.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(100 * time.Millisecond) {
		require.True(f, time.Now().Before(deadline), "timeout")
	}
}

// replicate applies a command, and checks that the servers get each command once.
func (f *fleet) replicate(to ...*server) {
	f.Helper()
	require.NoError(f, f.a.Apply(make([]byte, 3<<10), 0).Error())
	for _, s := range to {
		f.await(func() bool { return s.AppliedIndex() == f.a.CommitIndex() })
		require.Equal(f, f.a.fsm.items(), s.fsm.items())
	}
}

func (f *fleet) steps(steps ...string) {
	for _, step := range steps {
		f.step(step)
	}
}

func (f *fleet) step(step string) {
	switch step {
	case "remove":
		require.NoError(f, f.a.RemoveServer("c", 0, time.Minute).Error())
		require.Len(f, f.a.GetConfiguration().Configuration().Servers, 2)
	case "add":
		require.NoError(f, f.a.AddVoter("c", f.c.Address, 0, time.Minute).Error())
	case "stop":
		require.NoError(f, f.c.Shutdown().Error())
	case "wipe":
		delete(f.disks, "c")
	case "start":
		f.c = f.start("c", string(f.c.Address[:len(f.c.Address)-len(":7000")]))
	case "move":
		f.c.Address = "x" + f.c.Address
	case "wait":
		time.Sleep(10 * time.Second)
	}
}

func TestAServerReturnsUnderItsID(t *testing.T) {
	for _, steps := range [][]string{
		{"remove", "add"},
		{"remove", "wait", "add"},
		{"remove", "wait", "stop", "start", "add"},
		{"stop", "remove", "start", "add"},
		{"stop", "move", "start", "remove", "add"},
		{"stop", "wipe", "move", "start", "remove", "add"},
		{"stop", "wipe", "move", "start", "add"},
		{"stop", "remove", "wipe", "start", "add"},
		{"stop", "wipe", "start"},
	} {
		for _, listed := range []bool{false, true} {
			t.Run(fmt.Sprint(steps, listed), func(t *testing.T) {
				runFleet(t, listed, func(f *fleet) {
					for range 2 {
						f.steps(steps...)
						f.replicate(f.c)
						f.await(func() bool { return len(f.a.Node().Members()) == 3 })
						require.Equal(f, []raft.Server{f.a.Server, f.b.Server, f.c.Server}, f.a.GetConfiguration().Configuration().Servers)
					}
					f.step("stop")
					f.step("start")
					f.replicate(f.c)
					require.NoError(f, f.b.Shutdown().Error())
					f.replicate(f.c) // which needs its vote
				})
			})
		}
	}
}

func TestARemovedServerShutsDownByDefault(t *testing.T) {
	runFleet(t, true, func(f *fleet) {
		f.adjust = func(c *hashicorp.Config) { c.NoShutdownOnRemove = false }
		f.steps("stop", "start", "wait", "remove")
		<-f.c.Node().Done()
		require.Equal(f, raft.Shutdown, f.c.State())
		require.Same(f, raft.ErrRaftShutdown, f.c.Apply(nil, 0).Error())
		require.ErrorIs(f, f.a.AddVoter("c", f.c.Address, 0, 0).Error(), replicated.ErrMembers)
		f.steps("wipe", "start", "add")
		f.replicate(f.c)
	})
}

func TestAnUnreachableNonvoterIsAddedInTime(t *testing.T) {
	runFleet(t, true, func(f *fleet) {
		silent, err := f.net.Host("d").Listen("d:7000")
		require.NoError(f, err)
		defer silent.Close()
		require.NoError(f, f.a.AddNonvoter("d", "d:7000", 0, time.Second).Error())
	})
}

func TestALostIdentityDoesNotEraseTheLog(t *testing.T) {
	for _, steps := range [][]string{{"stop"}, {"remove", "add", "stop"}} {
		runFleet(t, true, func(f *fleet) {
			f.steps(steps...)
			folder := f.disks["c"].Folder()
			names, err := folder.Names()
			require.NoError(f, err)
			for _, name := range names {
				if strings.HasPrefix(name, "IDENTITY") {
					require.NoError(f, folder.Remove(name))
				}
			}
			_, err = f.tryStart("c", "c")
			require.ErrorContains(f, err, "IDENTITY")
			subs, err := folder.Subs()
			require.NoError(f, err)
			require.Contains(f, subs, "log")
		})
	}
}

// The second cluster has the same founders, and c has the last copy of the first.
func TestALeaderWithLessDataErasesNothing(t *testing.T) {
	runFleet(t, true, func(f *fleet) {
		f.steps("remove", "wait")
		removed := f.c.Node()
		require.NoError(f, f.a.Shutdown().Error())
		require.NoError(f, f.b.Shutdown().Error())
		clear(f.disks)
		f.a, f.b = f.start("a", "a"), f.start("b", "b")
		f.elect()
		require.ErrorContains(f, f.a.AddVoter("c", f.c.Address, 0, 0).Error(), "has not started a new node")
		require.Same(f, removed, f.c.Node())
	})
}

func TestBootstrapCluster(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		alone := func(s *server) error {
			return s.BootstrapCluster(raft.Configuration{Servers: []raft.Server{s.Server}}).Error()
		}
		f.steps("stop", "move", "start", "add")
		require.Same(f, raft.ErrCantBootstrap, alone(f.c))

		d, e := f.start("d", "d"), f.start("e", "e")
		require.Equal(f, "Follower", d.Stats()["state"])
		require.Zero(f, d.LastContact())
		require.Same(f, raft.ErrNotLeader, d.Apply(nil, 0).Error())
		require.ErrorContains(f, d.BootstrapCluster(raft.Configuration{}).Error(), "no servers")
		require.ErrorContains(f, f.a.AddVoter("d", e.Address, 0, 0).Error(), `its ID is "e"`)
		require.NoError(f, f.a.AddVoter("d", d.Address, 0, time.Minute).Error())
		f.replicate(f.c, d)

		require.NoError(f, alone(e))
		require.ErrorContains(f, f.a.AddVoter("e", e.Address, 0, 0).Error(), "another cluster")
		f.await(func() bool { return e.State() == raft.Leader })
	})
}

func TestObserversAndLastContact(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		events := make(chan raft.Observation, 1000)
		all := hashicorp.NewObserver(events, true, nil)
		full := hashicorp.NewObserver(make(chan raft.Observation), false, func(o *raft.Observation) bool { return o.Data == raft.Follower })
		f.a.RegisterObserver(full)
		f.a.RegisterObserver(all)
		expect := func(data any) {
			f.Helper()
			f.await(func() bool { return len(events) > 0 && (<-events).Data == data })
		}
		f.net.Isolate("c")
		cut := time.Now()
		time.Sleep(10 * time.Second)
		require.WithinDuration(f, cut, f.c.LastContact(), time.Second)
		require.WithinDuration(f, time.Now(), f.b.LastContact(), time.Second)
		failed := (<-events).Data.(raft.FailedHeartbeatObservation)
		require.Equal(f, f.c.ID, failed.PeerID)
		require.WithinRange(f, failed.LastContact, cut, time.Now())
		expect(failed)
		f.net.Rejoin("c")
		expect(raft.ResumedHeartbeatObservation{PeerID: "c"})
		f.step("remove")
		expect(raft.PeerObservation{Peer: f.c.Server, Removed: true})
		require.NoError(f, f.a.LeadershipTransfer().Error())
		expect(raft.Follower)
		expect(raft.LeaderObservation{Leader: f.b.Address, LeaderAddr: f.b.Address, LeaderID: "b"})
		require.EqualValues(f, 1, full.GetNumDropped())
		require.Positive(f, all.GetNumObserved())
		f.a.DeregisterObserver(all)
		close(events) // the shutdown must not send
	})
}

// Each server's own list has all new addresses, but none has its first node ID.
func TestServersOverridesTheAddressesOfReturnedServers(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		for _, s := range []*server{f.b, f.c} {
			require.NoError(f, f.a.RemoveServer(s.ID, 0, time.Minute).Error())
			require.NoError(f, f.a.AddVoter(s.ID, s.Address, 0, time.Minute).Error())
		}
		f.replicate(f.b, f.c)
		for _, s := range []*server{f.b, f.c, f.a} {
			require.NoError(f, s.Shutdown().Error())
		}
		f.listed = []raft.Server{named("a"), {ID: "b", Address: "xb:7000"}, {ID: "c", Address: "xc:7000"}}
		b, c := f.start("b", "xb"), f.start("c", "xc")
		f.await(func() bool { return b.Barrier(0).Error() == nil || c.Barrier(0).Error() == nil })
		f.await(func() bool { return b.Leader() == c.Leader() })
		require.Contains(f, b.Leader(), "x")
	})
}

func TestClosingTheNodeReleasesItsDirectoryAndAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := fixtureConfig("")
		c.Node.Folder = disktest.New(1).Folder()
		old, err := hashicorp.NewRaft(c, &printer{})
		require.NoError(t, err)
		defer func() { require.NoError(t, old.Shutdown().Error()) }()
		require.True(t, <-old.LeaderCh())
		synctest.Wait()
		// An observer holds up the server's own goroutines.
		resume := make(chan struct{})
		defer close(resume)
		old.RegisterObserver(hashicorp.NewObserver(nil, false, func(*raft.Observation) bool { <-resume; return false }))

		require.NoError(t, old.Node().Close(t.Context()))
		r, err := hashicorp.NewRaft(c, &printer{})
		require.NoError(t, err)
		require.NoError(t, r.Shutdown().Error())
	})
}

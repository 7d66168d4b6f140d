//go:build extended

package client

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// diskFaults are the faults that package disktest lacks. Its full disk would go
// unnoticed until the log needs another segment.
type diskFaults struct {
	syncDelay atomic.Int64
	full      atomic.Bool
}

type (
	faultyFolder struct {
		disk.Folder
		*diskFaults
	}
	faultyFile struct {
		disk.File
		*diskFaults
	}
)

func (f faultyFolder) wrap(file disk.File, err error) (disk.File, error) {
	return faultyFile{file, f.diskFaults}, err
}
func (f faultyFolder) Create(name string) (disk.File, error) { return f.wrap(f.Folder.Create(name)) }
func (f faultyFolder) Open(name string) (disk.File, error)   { return f.wrap(f.Folder.Open(name)) }

func (f faultyFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return faultyFolder{sub, f.diskFaults}, err
}

func (f faultyFile) Sync() error {
	time.Sleep(time.Duration(f.syncDelay.Load())) // virtual
	return f.File.Sync()
}

func (f faultyFile) WriteAt(b []byte, offset int64) (int, error) {
	if f.full.Load() {
		return 0, syscall.ENOSPC
	}
	return f.File.WriteAt(b, offset)
}

// victim is the server that has the fault. If it is a follower, near is the leader.
type victim struct {
	*replicatedtest.Cluster
	id              machine.NodeID
	disk            *diskFaults
	host, near, far string
}

func (v victim) mute(to ...string) {
	for _, other := range to {
		v.Network.Cut(v.host, other)
	}
}

func (v victim) deafen(from ...string) {
	for _, other := range from {
		v.Network.Cut(other, v.host)
	}
}

func (v victim) cut(from ...string) {
	v.mute(from...)
	v.deafen(from...)
}

// freeze looks like a paused process to all others.
func (v victim) freeze() {
	v.Isolate(v.id)
	v.Disk(v.id).Stall("log/*")
}

func (v victim) thaw() {
	v.Rejoin(v.id)
	v.Disk(v.id).Resume()
}

func (v victim) kill() {
	v.Disk(v.id).Kill()
	over, cancel := context.WithCancel(context.Background())
	cancel()
	_ = v.Node(v.id).Close(over)
}

type fault struct {
	name string
	// fatal means that a holder in the victim's process is dead or unreachable too.
	fatal  bool
	inject func(victim)
}

func slowDisk(d time.Duration) fault {
	return fault{fmt.Sprint("syncs take ", d), false, func(v victim) { v.disk.syncDelay.Store(int64(d)) }}
}

var faults = []fault{
	{"power loss", true, func(v victim) { v.Crash(v.id) }},
	{"kill", true, victim.kill},
	{"restart", true, func(v victim) { v.Crash(v.id); v.Start(v.id) }},
	{"shutdown", true, func(v victim) { v.Stop(v.id) }},
	{"pause", true, victim.freeze},
	{"pause of 3 s", false, func(v victim) { v.freeze(); time.AfterFunc(3*time.Second, v.thaw) }},
	{"stalled disk", false, func(v victim) { v.Disk(v.id).Stall("log/*") }},
	slowDisk(900 * time.Millisecond), slowDisk(1900 * time.Millisecond), slowDisk(2600 * time.Millisecond), slowDisk(5 * time.Second),
	{"full disk", false, func(v victim) { v.disk.full.Store(true) }},
	{"failed sync", false, func(v victim) { v.Disk(v.id).FailSync("log/*") }},
	{"isolated", true, func(v victim) { v.Isolate(v.id) }},
	{"sends nothing", true, func(v victim) { v.mute(v.near, v.far, "client") }},
	{"receives nothing", true, func(v victim) { v.deafen(v.near, v.far, "client") }},
	{"cut from peers", true, func(v victim) { v.cut(v.near, v.far) }},
	{"sends to no peer", true, func(v victim) { v.mute(v.near, v.far) }},
	{"receives from no peer", true, func(v victim) { v.deafen(v.near, v.far) }},
	{"cut from one peer", false, func(v victim) { v.cut(v.near) }},
	{"does not send to one peer", false, func(v victim) { v.mute(v.near) }},
	{"does not receive from one peer", false, func(v victim) { v.deafen(v.near) }},
	{"cut from clients", false, func(v victim) { v.cut("client") }},
	{"sends to no client", false, func(v victim) { v.mute("client") }},
	{"receives from no client", false, func(v victim) { v.deafen("client") }},
	{"cut from clients and one peer", false, func(v victim) { v.cut("client", v.near) }},
}

// By default, only the leader has faults. TENET_FULL adds those of a
// follower, and more phases of the heartbeats and ticks.
func TestALiveHolderSurvivesAnyFaultOfOneServer(t *testing.T) {
	roles, phases := []string{"leader"}, 1
	if sample.Full() {
		roles, phases = append(roles, "follower"), 4
	}
	for _, f := range faults {
		for _, role := range roles {
			t.Run(f.name+"/"+role, func(t *testing.T) {
				least := defaultTTL
				for phase := range phases {
					least = min(least, holdThrough(t, f, role, time.Duration(phase)*270*time.Millisecond))
				}
				t.Logf("the shortest remaining lease is %v", least.Round(100*time.Millisecond))
			})
		}
	}
}

// holdThrough injects a fault while locks are held outside the cluster and at
// each node, in three phases of their renewals. It returns the shortest lease.
func holdThrough(t *testing.T, f fault, role string, delay time.Duration) time.Duration {
	// Some syncs hold a mutex. If a goroutine blocked on it, virtual time would stop.
	sched.PollLocks.Store(true)
	t.Cleanup(func() { sched.PollLocks.Store(false) })

	var disks [4]diskFaults
	config := replicatedtest.Config{App: func() rsm.StateMachine { return NewService() }, Change: func(c *replicated.Config) {
		c.Folder, c.SegmentBytes, c.Logger = faultyFolder{c.Folder, &disks[c.ID]}, 1<<16, slog.New(slog.DiscardHandler)
	}}
	least := defaultTTL
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		id, near := c.Leader(), c.Leader()%3+1
		if role == "follower" {
			id, near = near, id
		}
		v := victim{c, id, &disks[id], replicatedtest.Host(id), replicatedtest.Host(near), replicatedtest.Host(6 - id - near)}
		defer func() {
			time.Sleep(time.Duration(v.disk.syncDelay.Swap(0))) // for the sync in progress
		}()
		time.Sleep(delay) // virtual
		holders := map[string]*Held{}
		hold := func(name string, l *Locks) { holders[name] = must(t, l, name) }
		for phase := range 3 {
			hold(fmt.Sprint("remote, phase ", phase), outside(t, c, Config{}))
			for node := machine.NodeID(1); node <= 3; node++ {
				if node != id || !f.fatal {
					hold(fmt.Sprintf("node %d, phase %d", node, phase), at(t, c, node, Config{}))
				}
			}
			time.Sleep(800 * time.Millisecond) // the fault strikes just before the first renewal
		}
		f.inject(v)
		for began := time.Now(); time.Since(began) < defaultTTL*3/2; time.Sleep(100 * time.Millisecond) {
			for name, h := range holders {
				if least = min(least, h.Remaining()); least == 0 {
					t.Fatalf("%v after the fault of node %d, the holder (%s) has lost its lock: %v", time.Since(began), id, name, context.Cause(h.Context()))
				}
			}
		}
	})
	return least
}

// Relays keep a session alive, but must not keep the requests of its stuck calls.
func TestCallsAtAStalledNodeBlockNoLock(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		stalled := c.Leader()%3 + 1
		l, other := at(t, c, stalled, Config{}), at(t, c, c.Leader(), Config{})
		kept, released, awaited := must(t, l, "kept"), must(t, l, "released"), must(t, other, "awaited")
		waiting := waits(func() error { _, err := l.Lock(t.Context(), "awaited"); return err })
		c.Network.Cut(replicatedtest.Host(stalled), replicatedtest.Host(c.Leader()))
		c.Disk(stalled).Stall("log/*")
		time.Sleep(4 * time.Second) // virtual
		require.NoError(t, awaited.Unlock(t.Context()))
		require.ErrorIs(t, released.Unlock(t.Context()), replicated.ErrUnknown)
		require.ErrorIs(t, <-waiting, ErrLost)
		must(t, other, "released")
		must(t, other, "awaited")
		require.NoError(t, kept.Context().Err())
	})
}

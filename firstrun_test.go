package tenet_test

import (
	"fmt"
	"log/slog"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	counters "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// trial is a cluster of three nodes with default settings, as a new user runs it.
type trial struct {
	t        *testing.T
	network  *transporttest.Net
	disks    [3]*disktest.Disk
	warnings logtest.Log
}

func newTrial(t *testing.T) *trial {
	return &trial{t: t, network: transporttest.NewLocal(1), disks: [3]*disktest.Disk{disktest.New(1), disktest.New(2), disktest.New(3)}}
}

// config returns the configuration of the node with index i.
func (r *trial) config(i int) tenet.Config {
	c := simulated(machine.NodeID(i+1), len(r.disks), r.disks[i], r.network)
	c.SegmentBytes = 0
	c.Logger = r.warnings.Logger(slog.LevelWarn)
	return c
}

func (r *trial) requireClean() {
	require.Empty(r.t, r.warnings.Lines())
	for _, disk := range r.disks {
		require.Less(r.t, disk.Used(), int64(4<<20))
	}
}

func (r *trial) startKV() (nodes []*tenet.KV) {
	for i := range r.disks {
		node, err := tenet.StartKV(background, r.config(i))
		require.NoError(r.t, err)
		nodes = append(nodes, node)
	}
	return nodes
}

// The program runs twice on the same disks. Its nodes stop in every order, so the
// leader is the first, the second and the last.
func TestTheProgramOfTheReadmeRunsCleanly(t *testing.T) {
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		synctest.Test(t, func(t *testing.T) {
			r := newTrial(t)
			for range 2 {
				nodes := r.startKV()
				_, err := kv.In[string](nodes[order[0]], "greetings/").Put(background, "en", "hello")
				require.NoError(t, err)
				require.NoError(t, nodes[order[0]].Shutdown(background))
				greeting, err := kv.In[string](nodes[order[1]], "greetings/").Get(background, "en")
				require.NoError(t, err)
				require.Equal(t, "hello", greeting.Value)
				require.NoError(t, nodes[order[1]].Shutdown(background))
				require.NoError(t, nodes[order[2]].Shutdown(background))
				r.requireClean()
			}
		})
	}
}

func TestANodeThatStaysAwayIsWarnedAbout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrial(t)
		nodes := r.startKV()
		time.Sleep(time.Minute)
		require.NoError(t, nodes[0].Shutdown(background))
		time.Sleep(30 * time.Second)
		require.Len(t, r.warnings.Lines("connection failed", "address=node1:1"), 2, "once at each peer")
		require.NoError(t, nodes[1].Shutdown(background))
		require.NoError(t, nodes[2].Shutdown(background))
	})
}

func allServices() map[string]starter {
	all := maps.Clone(services)
	all["counters"] = func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartCounters(background, c, counters.Config{})
		return s, func() error { return second(s.Add(background, counters.Key{Name: "likes"}, 1)) }, err
	}
	all["detector"] = func(c tenet.Config) (tenet.Service, func() error, error) {
		s, err := tenet.StartDetector(background, c, detector.Config{})
		return s, func() error { return second(s.Members(background)) }, err
	}
	return all
}

func TestEachServiceStartsAndStopsCleanly(t *testing.T) {
	for name, start := range allServices() {
		for _, pause := range []time.Duration{0, 3 * time.Second} {
			t.Run(fmt.Sprint(name, "/", pause, " apart"), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					r := newTrial(t)
					for range 2 { // the second time on the same disks
						r.runOneByOne(start, pause)
						r.requireClean()
					}
				})
			})
		}
	}
}

// runOneByOne starts the nodes, writes at the first, and shuts them down.
func (r *trial) runOneByOne(start starter, pause time.Duration) {
	var nodes []running
	for i := range r.disks {
		time.Sleep(pause)
		s, write, err := start(r.config(i))
		require.NoError(r.t, err)
		nodes = append(nodes, running{Service: s, write: write})
	}
	time.Sleep(time.Second) // virtual time, in which they connect
	require.NoError(r.t, nodes[0].write())
	for _, n := range nodes {
		require.NoError(r.t, n.Shutdown(background))
		time.Sleep(pause)
	}
}

//go:build extended

package replicatedtest_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/unblock"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// stopped is a cluster that does not run. Only leader and victim have the
// latest commands.
type stopped struct {
	log                    replicated.Log
	leader, victim, behind machine.NodeID
	images                 map[machine.NodeID]corrupt.Image
	// stale is the victim's directory before the latest commands.
	stale corrupt.Image
	total int
}

func (s *stopped) configure(c *replicated.Config) {
	c.Log, c.SegmentBytes, c.SnapshotBytes = s.log, 4096, 4000
}

var stops = map[string]func(c *replicatedtest.Cluster, id machine.NodeID){
	"clean stop": (*replicatedtest.Cluster).Stop,
	"power loss": (*replicatedtest.Cluster).Crash,
	"kill": func(c *replicatedtest.Cluster, id machine.NodeID) {
		c.Disk(id).Kill()
		c.Crash(id) // an idle node has synced all its writes
	},
}

func stopCluster(t *testing.T, log replicated.Log, how string) *stopped {
	s := &stopped{log: log, images: map[machine.NodeID]corrupt.Image{}}
	replicatedtest.Run(t, replicatedtest.Config{App: newCounter, Change: s.configure}, func(t *testing.T, c *replicatedtest.Cluster) {
		image := func(id machine.NodeID) corrupt.Image {
			m, err := corrupt.Read(c.Disk(id).Folder())
			require.NoError(t, err)
			return m
		}
		s.leader = c.Leader()
		s.victim, s.behind = followers(c)
		one := strings.Repeat("0", 300) + "1"
		for s.total = 0; s.total < 24; s.total++ {
			if s.total == 14 {
				time.Sleep(time.Second) // virtual
				c.Crash(s.behind)
				s.stale = image(s.victim)
			}
			_, err := c.Node(s.leader).Do(soon(t), one)
			require.NoError(t, err)
		}
		time.Sleep(time.Second)
		if how == "power loss" { // in the middle of a write
			c.Disk(s.victim).Stall("log/*.wal")
			_, err := c.Node(s.leader).Do(limited(t, 100*time.Millisecond), strings.Repeat("0", 1000))
			require.Error(t, err)
		}
		c.Crash(s.leader)
		stops[how](c, s.victim)
		for id := machine.NodeID(1); id <= 3; id++ {
			s.images[id] = image(id)
		}
	})
	return s
}

// revived runs the nodes of a stopped cluster on copies of their disks.
type revived struct {
	*stopped
	t       *testing.T
	network *transporttest.Net
	disks   map[machine.NodeID]*disktest.Disk
	nodes   map[machine.NodeID]*replicated.Node
	apps    map[machine.NodeID]*counter
}

func (s *stopped) revive(t *testing.T, victim corrupt.Image, f func(*revived)) {
	synctest.Test(t, func(t *testing.T) {
		r := &revived{s, t, transporttest.NewLocal(1), map[machine.NodeID]*disktest.Disk{}, map[machine.NodeID]*replicated.Node{}, map[machine.NodeID]*counter{}}
		for id, image := range s.images {
			if id == s.victim {
				image = victim
			}
			r.network.Host(replicatedtest.Host(id)) // Isolate cuts only known hosts
			r.disks[id] = disktest.New(1)
			require.NoError(t, image.Write(r.disks[id].Folder()))
		}
		defer func() {
			for id := range s.images {
				r.stop(id)
			}
		}()
		f(r)
	})
}

func (r *revived) config(id machine.NodeID) replicated.Config {
	c := replicated.Config{ID: id, Peers: replicated.Peers{}, Folder: r.disks[id].Folder(), Network: r.network.Host(replicatedtest.Host(id))}
	for peer := range r.images {
		c.Peers[peer] = replicatedtest.Host(peer) + ":7000"
	}
	r.configure(&c)
	return c
}

func (r *revived) start(id machine.NodeID) error {
	r.apps[id] = &counter{}
	n, err := replicated.Start(r.t.Context(), r.apps[id], r.config(id))
	if err == nil {
		r.nodes[id] = n
	}
	return err
}

func (r *revived) stop(id machine.NodeID) {
	if n := r.nodes[id]; n != nil {
		over, cancel := context.WithCancel(context.Background())
		cancel()
		_ = n.Close(over) // it may have failed
		delete(r.nodes, id)
	}
}

func (r *revived) read(id machine.NodeID, timeout time.Duration) (value int, err error) {
	err = r.nodes[id].Read(limited(r.t, timeout), func() { value = r.apps[id].value })
	return value, err
}

// loseNothing lets the victim form a majority with the node that is behind, if
// it can, before the leader returns.
func (r *revived) loseNothing() {
	require.NoError(r.t, r.start(r.behind))
	refusal := r.start(r.victim)
	if refusal == nil {
		value, err := r.read(r.behind, 10*time.Second)
		if refusal = r.nodes[r.victim].Err(); err == nil {
			require.Equal(r.t, r.total, value)
		}
	}
	if refusal != nil {
		r.stop(r.victim)
		if strings.Contains(r.t.Name(), ".blob") {
			require.ErrorContains(r.t, refusal, "tenet node repair", "the error for a snapshot has the remedy")
		}
		// A node that has lost its identity or peers may have to be replaced.
		if err := replicated.Repair(r.config(r.victim)); err == nil {
			require.NoError(r.t, r.start(r.victim))
		} else {
			require.Regexp(r.t, "IDENTITY|PEERS|ADDRESSES", refusal.Error(), "Repair failed: %v", err)
		}
	}
	require.NoError(r.t, r.start(r.leader))
	for id := range r.nodes {
		value, err := r.read(id, time.Minute)
		require.NoError(r.t, err, "node %d", id)
		require.Equal(r.t, r.total, value, "node %d", id)
	}
}

// The extended tier tries every 251st fault and a deleted snapshot. With
// TENET_FULL=1, it tries all faults.
func TestScenarioH41_CorruptionOnOneNodeLosesNothing(t *testing.T) {
	tried := 0
	for _, l := range logs {
		for _, how := range []string{"clean stop", "kill", "power loss"} {
			s := stopCluster(t, l.log, how)
			image := s.images[s.victim]
			for _, fault := range image.Faults(199) {
				if tried++; sample.Full() || tried%251 == 0 || strings.HasPrefix(fault.Name, "delete blobs") && how == "kill" {
					t.Run(fmt.Sprint(l.name, "/", how, "/", fault.Name), func(t *testing.T) {
						s.revive(t, image.With(fault), (*revived).loseNothing)
					})
				}
			}
		}
	}
	t.Logf("%d faults", tried)
}

// An old copy of a data directory is consistent, so the node cannot tell that
// it has lost data. The nodes must not diverge silently afterwards.
func TestScenarioH41_ContradictedCommitsStopANode(t *testing.T) {
	for _, l := range logs {
		s := stopCluster(t, l.log, "clean stop")
		for _, commands := range []int{1, 15} { // fewer and more than were lost
			t.Run(fmt.Sprint(l.name, "/", commands), func(t *testing.T) {
				s.revive(t, s.images[s.victim], func(r *revived) { r.diverge(commands) })
			})
		}
	}
}

func (r *revived) diverge(commands int) {
	require.NoError(r.t, r.start(r.leader))
	require.NoError(r.t, r.start(r.victim))
	_, err := r.read(r.leader, time.Minute) // so that it knows what is committed
	require.NoError(r.t, err)
	r.network.Isolate(replicatedtest.Host(r.leader))
	r.stop(r.victim)
	r.disks[r.victim] = disktest.New(1)
	require.NoError(r.t, r.stale.Write(r.disks[r.victim].Folder()))
	require.NoError(r.t, r.start(r.victim))
	require.NoError(r.t, r.start(r.behind))
	for range commands {
		_, err := r.nodes[r.behind].Do(soon(r.t), "100")
		require.NoError(r.t, err)
	}
	r.network.Rejoin(replicatedtest.Host(r.leader))
	time.Sleep(20 * time.Second) // virtual
	var errs []error
	for id, n := range r.nodes {
		leader, _ := n.Leader()
		r.t.Logf("node %d follows node %d; the first leader was node %d", id, leader, r.leader)
		errs = append(errs, n.Err())
	}
	require.ErrorIs(r.t, errors.Join(errs...), host.ErrLogsDiffer)
	require.Equal(r.t, r.total, r.apps[r.leader].value, "it has applied nothing of the other history")
}

func TestASingleNodeDropsACorruptEndOfItsLogOnlyWithConsent(t *testing.T) {
	for lost, problem := range map[int]string{1: "nothing was lost", 5: "the latest commands are lost"} {
		replicatedtest.Run(t, replicatedtest.Config{Nodes: 1, App: newCounter}, func(t *testing.T, c *replicatedtest.Cluster) {
			for range 10 {
				_, err := c.Node(1).Do(soon(t), strings.Repeat("0", 1000)+"1")
				require.NoError(t, err)
			}
			c.Stop(1)
			image, err := corrupt.Read(c.Disk(1).Folder())
			require.NoError(t, err)
			log := bytes.TrimRight(image["log/00000001.wal"], "\x00")
			clear(log[len(log)-1000*lost:])
			c.Replace(1)
			require.NoError(t, image.Write(c.Disk(1).Folder()))
			if lost > 1 { // the last frame has a copy
				_, err := replicated.Start(t.Context(), newCounter(), c.ConfigOf(1))
				require.ErrorContains(t, err, `accept the loss of its latest acknowledged writes, with "tenet node unblock --dir DIR log"`)
				acceptLoss(t, c.Disk(1).Folder())
			}
			c.Start(1)
			c.Leader()
			s, err := c.Node(1).Status()
			require.NoError(t, err)
			require.Contains(t, strings.Join(s.Problems(), "; "), problem)

			names, err := c.Disk(1).Folder().Names()
			require.NoError(t, err)
			require.NotContains(t, names, datadir.LossFile, "the consent covers one start")
		})
	}
}

func acceptLoss(t *testing.T, folder disk.Folder) {
	config := unblock.Config{Folder: folder, Confirm: func(string) error { return nil }}
	require.NoError(t, unblock.Run(t.Context(), config, "log"))
}

// If the dropped end has the record of the newest snapshot, the log names the
// previous one, which is gone. The newest is then the only copy of the state.
func TestTruncationDoesNotDeleteTheOnlySnapshot(t *testing.T) {
	var image corrupt.Image
	config := func(c *replicated.Config) { c.SnapshotBytes = 4000 }
	replicatedtest.Run(t, replicatedtest.Config{Nodes: 1, App: newCounter, Change: config}, func(t *testing.T, c *replicatedtest.Cluster) {
		for range 10 {
			_, err := c.Node(1).Do(soon(t), strings.Repeat("0", 1000)+"1")
			require.NoError(t, err)
			synctest.Wait()
		}
		c.Stop(1)
		var err error
		image, err = corrupt.Read(c.Disk(1).Folder())
		require.NoError(t, err)
	})
	log := bytes.TrimRight(image["log/00000001.wal"], "\x00")
	clear(log[len(log)-4096:])
	s := &stopped{log: replicated.Raft, victim: 1, images: map[machine.NodeID]corrupt.Image{1: image}}
	s.revive(t, image, func(r *revived) {
		acceptLoss(r.t, r.disks[1].Folder())
		err := r.start(1)
		if err == nil {
			_, err = r.read(1, time.Minute)
		}
		require.ErrorContains(r.t, err, "snapshot")
		r.stop(1)
		after, err := corrupt.Read(r.disks[1].Folder())
		require.NoError(r.t, err)
		require.Subset(r.t, slices.Collect(maps.Keys(after)), slices.Collect(maps.Keys(image)))
	})
}

package group_test

import (
	"errors"
	"fmt"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/machine"
)

var heartbeats = detector.Config{Heartbeats: estimate.Fixed{Timeout: 3 * time.Second}}

// startSeeded starts members that know only member 1, as their seed.
func startSeeded(t *testing.T, config detector.Config, size machine.NodeID) *cluster {
	c := &cluster{t, transporttest.NewLocal(1), map[machine.NodeID]*disktest.Disk{}, map[machine.NodeID]*group.Detector{}, config, true}
	t.Cleanup(c.close)
	for id := machine.NodeID(1); id <= size; id++ {
		require.NoError(t, c.rejoin(id))
	}
	c.agree(int(size))
	return c
}

func (c *cluster) rejoin(id machine.NodeID) error {
	return c.seeded(id, fmt.Sprint("node", id), "node1:1")
}

func (c *cluster) leave(id machine.NodeID) {
	require.NoError(c.t, c.members[id].Leave(c.t.Context()))
	delete(c.members, id)
}

func eachMethod(t *testing.T, test func(*testing.T, detector.Config)) {
	for name, config := range map[string]detector.Config{"probes": {}, "heartbeats": heartbeats} {
		t.Run(name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, config) }) })
	}
}

func TestConcurrentJoinersOutliveTheirSeed(t *testing.T) {
	eachMethod(t, func(t *testing.T, config detector.Config) {
		c := startSeeded(t, config, 1)
		joined, errs := make([]*group.Detector, 2), make([]error, 2)
		var joining sync.WaitGroup
		for i := range machine.NodeID(2) {
			name := fmt.Sprint("node", i+2)
			c.network.Delay("node1", name, 20*time.Millisecond, 20*time.Millisecond)
			joining.Go(func() {
				joined[i], errs[i] = group.Join(group.Config{
					ID: i + 2, Address: name + ":1", Seeds: []string{"node1:1"}, Detection: config, Folder: disktest.New(1).Folder(), Network: c.network.Host(name),
				})
			})
		}
		joining.Wait()
		require.NoError(t, errors.Join(errs...))
		c.members[2], c.members[3] = joined[0], joined[1]
		require.NoError(t, c.members[1].Close())
		time.Sleep(20 * time.Second)
		require.Equal(t, detector.Alive, c.thinks(2, 3).Status)
		require.Equal(t, detector.Alive, c.thinks(3, 2).Status)
	})
}

func TestAMemberThatWasDeadMeetsThoseThatJoinedMeanwhile(t *testing.T) {
	eachMethod(t, func(t *testing.T, config detector.Config) {
		c := startSeeded(t, config, 2)
		require.NoError(t, c.members[2].Close())
		time.Sleep(20 * time.Second)
		require.NoError(t, c.rejoin(3))
		time.Sleep(5 * time.Second)
		require.NoError(t, c.seeded(2, "node2"))
		c.agree(3)
	})
}

func TestSeedsRejectAForeignDiskAndOtherSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSeeded(t, detector.Config{}, 2)
		c.leave(2)
		own := c.disks[2]
		c.disks[2] = nil
		require.NoError(t, c.seeded(2, "elsewhere"))
		time.Sleep(time.Second)
		c.leave(2)
		err := c.rejoin(2)
		require.ErrorIs(t, err, host.ErrRejected)
		require.ErrorContains(t, err, "different data directory")

		require.NoError(t, c.seeded(2, "node2", "late:1"))
		c.network.Name("late", "node1")
		time.Sleep(30 * time.Second)
		require.False(t, c.members[2].Health(t.Context()).Ready)
		c.leave(2)

		c.disks[2], c.config = own, heartbeats
		require.ErrorIs(t, c.rejoin(2), host.ErrSettings)
		c.config = detector.Config{}
		require.NoError(t, c.rejoin(2))
		c.agree(2)
	})
}

// Member 2 has a seed at which another group appears later.
func TestGroupsMergeUnlessTheirIDsCollide(t *testing.T) {
	eachMethod(t, func(t *testing.T, config detector.Config) {
		for founder, size := range map[machine.NodeID]int{1: 2, 3: 4} {
			c := startSeeded(t, config, 1)
			require.NoError(t, c.seeded(2, "node2", "node1:1", "other:1"))
			other := &cluster{t, c.network, map[machine.NodeID]*disktest.Disk{}, map[machine.NodeID]*group.Detector{}, config, true}
			t.Cleanup(other.close)
			require.NoError(t, other.seeded(founder, "other"))
			require.NoError(t, other.seeded(4, "node4", "other:1"))
			c.agree(size)
			other.agree(size)
		}
	})
}

func TestAnOldDiskIsRejected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSeeded(t, detector.Config{}, 3)
		c.leave(3)
		old := disktest.New(3)
		image, err := corrupt.Read(c.disks[3].Folder())
		require.NoError(t, err)
		require.NoError(t, image.Write(old.Folder()))
		require.NoError(t, c.rejoin(3))
		c.agree(3)
		c.leave(3)
		c.disks[3] = old
		require.ErrorContains(t, c.seeded(3, "node3"), "an old copy")
	})
}

func TestDepartedMembersAreForgotten(t *testing.T) {
	eachMethod(t, func(t *testing.T, config detector.Config) {
		config.MaxDeparted = 8
		c := startSeeded(t, config, 2)
		for id := machine.NodeID(3); id < 15; id++ {
			require.NoError(t, c.rejoin(id))
			time.Sleep(2 * time.Second)
			if id%4 == 0 {
				require.NoError(t, c.members[id].Close())
			}
			c.leave(id)
		}
		time.Sleep(30 * time.Second)
		for _, d := range c.members {
			members, err := d.Members(t.Context())
			require.NoError(t, err)
			require.Len(t, members, 2+config.MaxDeparted)
			require.Greater(t, members[2].ID, machine.NodeID(3), "the earliest goes first")
		}
	})
}

type text string

func (t text) String() string           { return string(t) }
func (t text) AppendTo(b []byte) []byte { return append(b, t...) }

// fakeSeed runs node 1, which responds to joining members with list.
func (c *cluster) fakeSeed(list string) *host.Group {
	h, err := host.Open(host.Config{
		ID: 1, Cluster: "detector", Listen: peers[1], Peers: peers, MembersChange: true, SegmentBytes: 4 << 10,
		Folder: disktest.New(1).Folder(), Network: c.network.Host("node1"),
	})
	require.NoError(c.t, err)
	c.t.Cleanup(func() { require.NoError(c.t, h.Close()) })
	h.Serve("detector: seed", func(conn net.Conn) {
		defer conn.Close()
		_, _ = conn.Write([]byte(list)) // the member reports what is missing
	})
	protocol, err := detector.New(detector.Config{})
	require.NoError(c.t, err)
	g, err := h.Recover(host.GroupConfig{ID: 1, Protocol: protocol, Codec: detector.Codec{}})
	require.NoError(c.t, err)
	return g
}

func TestAMemberContinuesAfterTheRestartCounterOfItsSeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSeeded(t, detector.Config{}, 0)
		c.fakeSeed(`{"running": [{"id": 1}, {"id": 3}], "lives": {"2": 7}}`)
		for life := uint32(8); life <= 9; life++ {
			require.NoError(t, c.rejoin(2))
			require.Equal(t, life, c.thinks(2, 2).Incarnation.Life())
			time.Sleep(time.Second)
			c.leave(2)
		}
	})
}

// FuzzListsAndNotes gives a member any member list and any note. It must refuse to
// start, or keep running.
func FuzzListsAndNotes(f *testing.F) {
	f.Add(`{"node": 1, "running": [{"id": 0}, {"id": 2, "address": "x:1"}]}`, `{"digest": 1, "running": [{"id": 0}, {"id": 2}, {"id": 9}]}`)
	f.Add(`{"node": 2, "lives": {"2": 4294967295}}`, `{"wanted": [{"id": 2}]}`)
	f.Fuzz(func(t *testing.T, list, note string) {
		synctest.Test(t, func(t *testing.T) {
			c := startSeeded(t, detector.Config{}, 0)
			seed := c.fakeSeed(list)
			if c.rejoin(2) != nil {
				return
			}
			for range 5 {
				seed.Tell(2, text(note))
				time.Sleep(time.Second)
			}
			require.NoError(t, c.members[2].Err())
		})
	})
}

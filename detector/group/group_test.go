package group_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var peers = map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1"}

// cluster has the members of a group on simulated disks and a simulated network.
type cluster struct {
	t       *testing.T
	network *transporttest.Net
	disks   map[machine.NodeID]*disktest.Disk
	members map[machine.NodeID]*group.Detector
	config  detector.Config
	open    bool // the members set Address
}

func start(t *testing.T, c detector.Config) *cluster { return startGroup(t, c, false) }

func startGroup(t *testing.T, c detector.Config, open bool) *cluster {
	all := &cluster{t, transporttest.NewLocal(1), map[machine.NodeID]*disktest.Disk{}, map[machine.NodeID]*group.Detector{}, c, open}
	for id := range peers {
		all.disks[id] = disktest.New(uint64(id))
		all.join(id)
	}
	return all
}

func (c *cluster) join(id machine.NodeID) {
	config := group.Config{ID: id, Peers: peers, Detection: c.config, Folder: c.disks[id].Folder(), Network: c.network.Host(fmt.Sprintf("node%d", id))}
	if c.open {
		config.Address = peers[id]
	}
	d, err := group.Join(config)
	require.NoError(c.t, err)
	c.members[id] = d
}

func (c *cluster) close() {
	for _, d := range c.members {
		require.NoError(c.t, d.Close())
	}
}

// thinks returns what a member thinks of another one.
func (c *cluster) thinks(at, of machine.NodeID) detector.Member {
	members, err := c.members[at].Members(c.t.Context())
	require.NoError(c.t, err)
	require.Len(c.t, members, len(peers))
	return members[of-1]
}

func TestMembersWatchEachOther(t *testing.T) {
	for name, config := range map[string]detector.Config{
		"probes":     {},
		"heartbeats": {Heartbeats: estimate.Phi{Threshold: 8}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := start(t, config)
				defer c.close()
				time.Sleep(10 * time.Second) // virtual, as all times here
				require.Equal(t, "3 is alive in 1.0", c.thinks(1, 3).String())
				require.NoError(t, c.members[3].Close())
				var told []string
				for change := range c.members[1].Changes(t.Context()) {
					told = append(told, change.String())
					if change.Status == detector.Dead {
						break
					}
				}
				require.Equal(t, []string{"3 is suspect in 1.0", "3 is dead in 1.0"}, told)
				q := c.members[1].Quality()
				require.Equal(t, 1, q.Detections)
				require.Zero(t, q.Mistakes)
				require.Less(t, q.DetectionTime(), 8*time.Second)

				c.join(3)
				time.Sleep(20 * time.Second)
				require.Equal(t, detector.Alive, c.thinks(1, 3).Status)
				require.EqualValues(t, 2, c.thinks(1, 3).Incarnation.Life())
				require.NoError(t, c.members[3].Leave(t.Context()))
				time.Sleep(time.Second)
				require.Equal(t, detector.Left, c.thinks(1, 3).Status)
				_, err := c.members[3].Members(t.Context())
				require.ErrorIs(t, err, group.ErrClosed)
				require.EqualError(t, err, "group: closed")
			})
		})
	}
}

func TestChangesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, detector.Config{})
		defer c.close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for range c.members[1].Changes(ctx) {
			t.Fatal("nothing has changed")
		}
		require.NoError(t, c.members[2].Close())
		time.Sleep(10 * time.Second)
		require.NoError(t, c.members[1].Close())
		count := 0
		for range c.members[1].Changes(t.Context()) {
			count++
		}
		require.Equal(t, 2, count, "what came before the end")
	})
}

// TestALostMemberIsReplaced: a member whose folder is lost is refused under its
// number, and welcome under another one, when the others have it in their lists.
func TestALostMemberIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, detector.Config{})
		defer c.close()
		time.Sleep(5 * time.Second)
		require.NoError(t, c.members[3].Close())
		c.disks[3] = disktest.New(33)
		wiped, err := group.Join(group.Config{ID: 3, Peers: map[machine.NodeID]string{1: "node1:1", 3: "node3:1"}, Folder: c.disks[3].Folder(), Network: c.network.Host("node3")})
		require.NoError(t, err)
		time.Sleep(time.Minute)
		require.Contains(t, wiped.Health(t.Context()).Problems[0], "already used this node ID")
		require.NoError(t, wiped.Close())
		require.Equal(t, detector.Dead, c.thinks(1, 3).Status)

		others := map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 4: "node4:1"}
		c.disks[4] = disktest.New(4)
		for _, id := range []machine.NodeID{4, 1, 2} {
			if d := c.members[id]; d != nil {
				require.NoError(t, d.Close())
			}
			d, err := group.Join(group.Config{ID: id, Peers: others, Folder: c.disks[id].Folder(), Network: c.network.Host(fmt.Sprintf("node%d", id))})
			require.NoError(t, err)
			c.members[id] = d
		}
		time.Sleep(time.Minute)
		for _, at := range []machine.NodeID{1, 2, 4} {
			members, err := c.members[at].Members(t.Context())
			require.NoError(t, err)
			for _, m := range members {
				require.Equal(t, m.ID != 3, m.Status == detector.Alive, "%d: %v", at, members)
			}
		}
	})
}

func TestConfigurationsAreChecked(t *testing.T) {
	_, err := group.Join(group.Config{ID: 4, Peers: peers, Detection: detector.Config{Relays: -1}})
	require.ErrorContains(t, err, "no address for this member (ID 4)")
	require.ErrorContains(t, err, "Relays is -1")
	require.ErrorIs(t, err, detector.ErrConfig)
}

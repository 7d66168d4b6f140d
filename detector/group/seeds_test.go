package group_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/selftest/oldpeer"
	"github.com/tenet-go/tenet/machine"
)

// seeded starts a member on a host, with seeds and no Peers.
func (c *cluster) seeded(id machine.NodeID, on string, seeds ...string) error {
	if c.disks[id] == nil {
		c.disks[id] = disktest.New(uint64(id))
	}
	d, err := group.Join(group.Config{ID: id, Address: on + ":1", Seeds: seeds, Detection: c.config, Folder: c.disks[id].Folder(), Network: c.network.Host(on)})
	if err == nil {
		c.members[id] = d
	}
	return err
}

// agree waits until each member sees n members, all alive at their addresses.
func (c *cluster) agree(n int) {
	c.t.Helper()
	time.Sleep(15 * time.Second) // a starting member assumes that all are alive
	// Gossip may miss a member, which then catches up within a few rounds of probes.
	for deadline := time.Now().Add(5 * time.Minute); c.disagreement(n) != ""; time.Sleep(time.Second) {
		require.True(c.t, time.Now().Before(deadline), c.disagreement(n))
	}
}

// disagreement describes a view that agree does not accept, or returns "".
func (c *cluster) disagreement(n int) string {
	for at, d := range c.members {
		members, err := d.Members(c.t.Context())
		require.NoError(c.t, err)
		if len(members) != n {
			return fmt.Sprintf("at %d: %v", at, members)
		}
		for _, m := range members {
			if other := c.members[m.ID]; m.Status != detector.Alive || other != nil && other.Address(m.ID) != d.Address(m.ID) {
				return fmt.Sprintf("at %d: %v, at %q", at, m, d.Address(m.ID))
			}
		}
	}
	return ""
}

func TestSeedsAreChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startGroup(t, detector.Config{}, true)
		defer c.close()
		require.ErrorContains(t, c.seeded(4, "node4", "node5:1", "node4:1"), "member 4 cannot join: no seed responds")
		require.NoError(t, c.seeded(5, "node5", "node5:1", "node4:1"), "the first seed starts a group")
		require.NoError(t, c.seeded(4, "node4", "node5:1", "node4:1"))
		time.Sleep(5 * time.Second)
		require.NoError(t, c.members[4].Close())
		c.disks[4] = nil
		require.ErrorContains(t, c.seeded(4, "node4", "node5:1"), "already used this node ID")
		require.ErrorContains(t, c.seeded(6, "0.0.0.0", "node5"), `this member's address is "0.0.0.0:1"`)
		require.ErrorContains(t, c.seeded(6, "node6", "node5"), `a seed is "node5"`)
	})
}

func TestASeedOfAnOldReleaseIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startGroup(t, detector.Config{}, true)
		defer c.close()
		require.NoError(t, c.members[3].Close())
		delete(c.members, 3)
		h, err := host.Open(host.Config{
			ID: 3, Cluster: "detector", Listen: peers[3], Peers: peers, MembersChange: true, Folder: c.disks[3].Folder(),
			Network: oldpeer.Network(c.network.Host("node3")),
		})
		require.NoError(t, err)
		defer func() { require.NoError(t, h.Close()) }()

		require.ErrorContains(t, c.seeded(4, "node4", "node3:1"), "release 7 (commit 15c13a1f2)")
		require.ErrorContains(t, c.seeded(4, "node4", "node4:1", "node3:1"), "release 7 (commit 15c13a1f2)", "as the first seed")
		require.NoError(t, c.seeded(4, "node4", "node3:1", "node1:1"))
	})
}

func TestAMemberWithOnlyPeersAdmitsNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, detector.Config{})
		defer c.close()
		require.ErrorContains(t, c.seeded(4, "node4", "node1:1"), "neither Address nor Seeds")
		stranger, err := group.Join(group.Config{
			ID: 5, Peers: map[machine.NodeID]string{1: peers[1], 5: "node5:1"}, Folder: disktest.New(5).Folder(), Network: c.network.Host("node5"),
		})
		require.NoError(t, err)
		c.agree(len(peers))
		require.NoError(t, stranger.Close())
	})
}

func TestSeedsAreAskedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, detector.Config{})
		c.close()
		clear(c.members)
		defer c.close()
		for id := machine.NodeID(4); id <= 5; id++ {
			require.NoError(t, c.seeded(id, fmt.Sprint("node", id), "node4:1"))
		}
		c.agree(2)
		c.close()
		for id := machine.NodeID(4); id <= 5; id++ {
			require.NoError(t, c.seeded(id, fmt.Sprint("moved", id), "service:1"))
		}
		time.Sleep(20 * time.Second)
		c.network.Name("service", "moved4")
		named := time.Now()
		c.agree(2)
		require.Less(t, time.Since(named), 40*time.Second, "up to 16 s of backoff, and then some probes")
	})
}

func TestAChangeToAliveHasAnAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startGroup(t, detector.Config{}, true)
		defer c.close()
		c.network.Cut("node4", "node3") // so member 3 learns of it by gossip
		require.NoError(t, c.seeded(4, "node4", "node1:1"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for change := range c.members[3].Changes(ctx) {
			if change.ID == 4 && change.Status == detector.Alive {
				require.Equal(t, "node4:1", c.members[3].Address(4))
				return
			}
		}
		t.Fatal("member 4 is not reported")
	})
}

func TestRequestsToSeedsBackOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startGroup(t, detector.Config{}, true)
		defer c.close()
		seed, err := c.network.Host("seed").Listen("seed:1")
		require.NoError(t, err)
		defer seed.Close()
		var requests atomic.Int32
		go func() {
			for conn, err := seed.Accept(); err == nil; conn, err = seed.Accept() {
				// After a hang-up, the transport probes for TLS. That is no request.
				first := make([]byte, 1)
				if _, err := conn.Read(first); err == nil && first[0] == 't' {
					requests.Add(1)
				}
				conn.Close()
			}
		}()
		require.NoError(t, c.seeded(4, "node4", peers[1], "seed:1"))
		require.NoError(t, c.members[3].Close())
		time.Sleep(2 * time.Minute)
		requests.Store(0)
		time.Sleep(4 * time.Minute)
		require.InDelta(t, 5, requests.Load(), 1, "3 live members, 2 s for each, and a backoff of 8")
	})
}

func TestAnOpenGroupBeyondLoopbackNeedsAName(t *testing.T) {
	_, err := group.Join(group.Config{ID: 1, Dir: t.TempDir(), Address: "192.0.2.1:7001"})
	require.ErrorContains(t, err, "needs a name of its own")
}

//go:build extended

package group_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

// Member 3 dies, and a member of an unrelated group with the same name gets its address.
func TestAReusedAddressMergesNoGroups(t *testing.T) {
	// The last ID is that of the member at the address.
	for _, ids := range [][]machine.NodeID{{1, 2, 3}, {4, 5, 3}, {4, 5, 6}, {6}, {3}} {
		t.Run(fmt.Sprint(ids), func(t *testing.T) {
			eachMethod(t, func(t *testing.T, config detector.Config) {
				ours := startSeeded(t, config, 3)
				require.NoError(t, ours.members[3].Close())
				delete(ours.members, 3)
				theirs := startNeighbor(ours, ids, "node3")
				time.Sleep(time.Minute)
				synctest.Wait()

				require.Equal(t, []string{"node1:1", "node2:1"}, addressesOfLiving(t, ours.members[1]))
				theirs.agree(len(ids))
			})
		})
	}
}

// A member restarts while its own group is down, so only another group responds.
func TestOneForeignSeedRejectsNoMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours := startSeeded(t, detector.Config{}, 3)
		ours.close()
		clear(ours.members)
		startNeighbor(ours, []machine.NodeID{1, 2, 3}, "node3").agree(3)

		require.ErrorIs(t, ours.seeded(2, "node2", "node3:1"), host.ErrRejected, "all its seeds lead to the other group")
		require.NoError(t, ours.seeded(2, "node2", "node1:1", "node2:1", "node3:1"))
		require.NoError(t, ours.rejoin(1))
		time.Sleep(time.Minute)
		require.Equal(t, []string{"node1:1", "node2:1"}, addressesOfLiving(t, ours.members[2]))
	})
}

// startNeighbor starts a second group on the network of c. Its last member runs on a given host.
func startNeighbor(c *cluster, ids []machine.NodeID, lastHost string) *cluster {
	other := &cluster{c.t, c.network, map[machine.NodeID]*disktest.Disk{}, map[machine.NodeID]*group.Detector{}, c.config, true}
	c.t.Cleanup(other.close)
	var hosts []string
	for _, id := range ids[:len(ids)-1] {
		hosts = append(hosts, fmt.Sprint("other", id))
	}
	hosts = append(hosts, lastHost)
	for i, id := range ids {
		require.NoError(c.t, other.seeded(id, hosts[i], hosts[0]+":1"))
	}
	return other
}

func addressesOfLiving(t *testing.T, d *group.Detector) (addresses []string) {
	members, err := d.Members(t.Context())
	require.NoError(t, err)
	for _, m := range members {
		if m.Status == detector.Alive {
			addresses = append(addresses, d.Address(m.ID))
		}
	}
	return addresses
}

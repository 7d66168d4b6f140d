//go:build extended

package cluster

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
)

// launchFromFirst starts a node of a store whose only founder and only seed is host 1.
func (f *fleet) launchFromFirst(number machine.NodeID) {
	c := f.namedConfig(number)
	c.Naming.Founders = c.Naming.Founders[:1]
	c.Naming.Seeds = c.Naming.Seeds[:1]
	s, err := Start(within(f.t, time.Minute), c)
	require.NoError(f.t, err)
	f.nodes[number] = s
}

func TestAWipedFounderOfAStoreStops(t *testing.T) {
	withHosts(t, slowPaced, func(t *testing.T, f *fleet) {
		for number := machine.NodeID(1); number <= 3; number++ {
			f.launchFromFirst(number)
			f.converge()
		}
		time.Sleep(10 * time.Second) // virtual

		f.kill(1)
		delete(f.disks, 1)
		f.net.Isolate(name(1))
		f.launchFromFirst(1)
		time.Sleep(time.Minute) // virtual
		f.net.Rejoin(name(1))

		err := f.at(1).Wait(within(t, time.Minute))
		require.ErrorIs(t, err, host.ErrTwoClusters)
		require.ErrorContains(t, err, "was their member before")
		require.NoError(t, f.at(2).Err())
		require.NoError(t, f.at(3).Err())
	})
}

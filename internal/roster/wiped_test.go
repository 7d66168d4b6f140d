//go:build extended

package roster_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
)

// growFromFirst runs a cluster whose only founder and only seed is a, on the host "first".
func (f *fleet) growFromFirst() {
	f.template.Naming.Founders = []string{"a"}
	f.listHosts("first")
	require.NoError(f.t, f.startAt('a', "first"))
	f.start("bc")
	f.settle()
}

// Its only seed is its own address, so the members have to call it.
func TestAWipedFounderWaitsUntilAMemberCallsIt(t *testing.T) {
	// The last partition is long enough for the members to remove it.
	for _, partition := range []time.Duration{0, 11 * time.Second, 10 * time.Minute} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.growFromFirst()
			f.wipe("a")
			for end := time.Now().Add(partition); time.Now().Before(end); {
				require.ErrorIs(t, f.startAt('a', "first"), host.ErrNoCluster)
			}
			f.net.Rejoin("first")
			require.NoError(t, f.startAt('a', "first"))
			f.settle()
		})
	}
}

func TestAStrangerAtALostFoundersAddressKeepsServing(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.growFromFirst()
		f.stop("a")

		other := f.neighbor()
		defer other.stopAll()
		require.NoError(t, other.startAt('a', "first"))
		time.Sleep(time.Minute) // virtual
		other.settle()
		require.Contains(t, strings.Join(other.status('a').Warnings, ""), "different clusters")
	})
}

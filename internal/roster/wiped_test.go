//go:build extended

package roster_test

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/datadir"
)

// growFromFirst runs a cluster whose only founder and only seed is a, on the host "first".
func (f *fleet) growFromFirst() {
	f.template.Naming.Founders = []string{"a"}
	f.listHosts("first")
	require.NoError(f.t, f.startAt('a', "first"))
	f.start("bc")
	f.settle()
}

func TestMembersReachAWipedFounderBeforeItFounds(t *testing.T) {
	// The last absence is long enough for the members to remove it.
	for _, absence := range []time.Duration{0, 11 * time.Second, 10 * time.Minute} {
		// The members poll every 5 s, so the time of the loss matters too.
		for _, uptime := range []time.Duration{10 * time.Second, 12 * time.Second, 14 * time.Second} {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.growFromFirst()
				time.Sleep(uptime) // virtual
				f.wipe("a")
				time.Sleep(absence) // virtual
				f.net.Rejoin("first")
				require.NoError(t, f.startAt('a', "first"))
				f.settle()
			})
		}
	}
}

// foundBeside lets a found a second cluster behind a partition, and waits until it stops.
func (f *fleet) foundBeside(partition time.Duration) {
	f.growFromFirst()
	f.wipe("a")
	require.NoError(f.t, f.startAt('a', "first"))
	_, err := f.nodes['a'].Do(f.t.Context(), "add")
	require.NoError(f.t, err)
	time.Sleep(partition) // virtual

	f.net.Rejoin("first")
	f.await("a stops", 10*time.Second, func() bool { return f.nodes['a'].Err() != nil })
	require.ErrorIs(f.t, f.nodes['a'].Err(), host.ErrTwoClusters)
	f.stop("a")
	require.ErrorContains(f.t, f.startAt('a', "first"), "was their member before")
}

func TestAWipedFounderThatHasFoundedStopsAndReturns(t *testing.T) {
	for _, partition := range []time.Duration{time.Second, 10 * time.Minute} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.foundBeside(partition)

			delete(f.disks, 'a') // the error says to move the data directory away
			require.NoError(t, f.startAt('a', "first"))
			f.stop("b")
			f.start("bd")
			f.supervise("abcd")
			f.settle()
			time.Sleep(time.Minute) // virtual
			for name := range f.nodes {
				require.Empty(t, f.status(name).Warnings, "%c", name)
			}
		})
	}
}

func TestAWipedFounderIsTheFirstToReturnFromAPowerLoss(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.growFromFirst()
		time.Sleep(time.Minute) // virtual: the members store whom they see only now and then
		homes := maps.Clone(f.hosts)
		f.crash("bc")
		f.wipe("a")
		require.NoError(t, f.startAt('a', "first"))

		for _, name := range "abc" {
			f.net.Rejoin(homes[name])
		}
		f.each("bc", func(name rune) { assert.NoError(t, f.startAt(name, homes[name])) })
		f.await("a stops", time.Minute, func() bool { return f.nodes['a'].Err() != nil })
		require.ErrorContains(t, f.nodes['a'].Err(), "was their member before")
	})
}

func TestAWipedFounderContinuesAsASeparateCluster(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.foundBeside(time.Second)

		separate := f.neighbor()
		defer separate.stopAll()
		separate.disks['a'] = f.disks['a']
		separate.count = 1
		require.NoError(t, datadir.ForgetRivals(f.disks['a'].Folder()))
		separate.start("ab")
		separate.settle()
		f.supervise("bc")
	})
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

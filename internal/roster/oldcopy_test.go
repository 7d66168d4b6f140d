package roster_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
)

// rollBackLoneFounder returns the only founder to a copy of its disk from when it was
// the only voter, after its cluster has grown. It leaves that node stopped. If shrunk,
// the cluster has been larger before the copy too.
func (f *fleet) rollBackLoneFounder(others string, shrunk bool) {
	f.template.Naming.Founders = []string{"a"}
	f.start("a")
	if shrunk {
		f.start(others)
		f.settle()
		for _, name := range others {
			f.stop(string(name))
		}
		require.Len(f.t, f.voters('a'), 1)
	} else {
		f.settle()
	}
	f.stop("a")
	image, err := corrupt.Read(f.disks['a'].Folder())
	require.NoError(f.t, err)

	f.start("a" + others)
	f.settle()
	time.Sleep(10 * time.Second) // virtual, until all have stored the membership
	f.crash("a")
	f.disks['a'] = disktest.New(1)
	require.NoError(f.t, image.Write(f.disks['a'].Folder()))
}

func TestAnOldCopyOfTheOnlyVoterNeverServes(t *testing.T) {
	for _, shrunk := range []bool{false, true} {
		withEachLog(t, func(t *testing.T, f *fleet) {
			f.rollBackLoneFounder("bc", shrunk)
			err := f.try('a', f.config('a'))
			require.ErrorIs(t, err, host.ErrRejected)
			require.ErrorContains(t, err, "old copy")

			f.start("a")
			f.settle()
			require.True(t, f.hasSetAside('a'))
		})
	}
}

// The other member has restarted, and cannot learn what is committed without a.
func TestAnOldCopyOfTheOnlyVoterKeepsItsFilesWithoutALeader(t *testing.T) {
	withEachLog(t, func(t *testing.T, f *fleet) {
		f.rollBackLoneFounder("b", false)
		f.crash("b")
		f.start("b")
		require.ErrorIs(t, f.try('a', f.config('a')), host.ErrRejected)
		require.ErrorContains(t, f.try('a', f.config('a')), "keeps it until")

		f.crash("b") // silence does not undo the evidence
		require.ErrorContains(t, f.try('a', f.config('a')), "keeps it until")
		require.False(t, f.hasSetAside('a'))
	})
}

func TestAnOldCopyOfTheOnlyVoterStopsWhenAMemberReturns(t *testing.T) {
	withEachLog(t, func(t *testing.T, f *fleet) {
		f.rollBackLoneFounder("bc", false)
		f.crash("bc")
		f.start("a")    // no node can tell it
		f.add('a', 100) // its log becomes longer than the cluster's

		f.start("bc")
		f.restartStopped("a", host.ErrRejected)
		f.settle()
		require.True(t, f.hasSetAside('a'))
	})
}

// The copy has served, and has committed a membership at a later index than the last
// one of the cluster, whose only voter is b.
func TestAnOldCopyDoesNotDisplaceALongerHistory(t *testing.T) {
	withEachLog(t, func(t *testing.T, f *fleet) {
		f.template.Naming.Founders = []string{"a"}
		f.start("a")
		f.settle()
		f.stop("a")
		image, err := corrupt.Read(f.disks['a'].Folder())
		require.NoError(t, err)
		f.start("ab")
		f.settle()
		f.stop("a")
		require.Len(t, f.voters('b'), 1)
		f.add('b', 200)
		f.stop("b")

		f.disks['a'] = disktest.New(1)
		require.NoError(t, image.Write(f.disks['a'].Folder()))
		f.start("a")
		f.add('a', 30)
		f.start("c")
		f.await("the copy admits c", time.Minute, func() bool { return len(f.voters('c')) == 2 && !f.status('c').Changing })
		f.start("b")
		require.False(t, f.hasSetAside('b'))
	})
}

// add applies some commands at a node.
func (f *fleet) add(name rune, commands int) {
	for range commands {
		_, err := f.nodes[name].Do(f.t.Context(), "add")
		require.NoError(f.t, err)
	}
}

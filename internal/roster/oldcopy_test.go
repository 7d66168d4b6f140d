//go:build extended

package roster_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
)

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

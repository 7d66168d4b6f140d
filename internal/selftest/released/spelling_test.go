//go:build extended

package released

// These tests open the hashes that nodes have stored of results of Typed. Release 6
// hashed their bytes, and those depend on the implementation of encoding/json.

import (
	"archive/zip"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

// forEachClipperCluster runs a test in virtual time on a copy of each fixture. No
// node has started.
func forEachClipperCluster(t *testing.T, test func(c *clipperCluster, release string)) {
	for _, name := range []string{clipsInMemory, clipsOnDisk} {
		t.Run(name, func(t *testing.T) {
			forEachReleaseWith(t, name+".zip", func(t *testing.T, release string) {
				synctest.Test(t, func(t *testing.T) {
					c := newClipperCluster(t, name)
					archive := must(zip.OpenReader(filepath.Join("testdata", release, name+".zip")))
					require.NoError(t, os.CopyFS(c.dir, archive))
					require.NoError(t, archive.Close())
					time.Sleep(time.Hour) // until after the fixture was written
					test(c, release)
				})
			})
		})
	}
}

func readFixture(release, name string) string {
	return string(must(os.ReadFile(filepath.Join("testdata", release, name))))
}

// requireHealthy lets the nodes compare their results and their states, and returns
// the state.
func (c *clipperCluster) requireHealthy() string {
	time.Sleep(time.Minute)
	for i, n := range c.nodes {
		require.NoError(c, n.Err(), "node %d", i+1)
		require.NoError(c, n.Ready(c.ctx()), "node %d", i+1)
		status := must(n.Status())
		require.Empty(c, status.Problems(), "node %d", i+1)
		require.Zero(c, status.ReplayDiffers, "node %d", i+1)
	}
	_, err := c.nodes[0].Verify(c.ctx())
	require.NoError(c, err)
	return c.agreedState()
}

func TestResultsOfAnotherGoAreNoDivergence(t *testing.T) {
	forEachClipperCluster(t, func(c *clipperCluster, release string) {
		c.start(1, 2, 3)
		require.Equal(c, readFixture(release, c.name+".txt"), c.requireHealthy())

		results := c.applyClips()
		if release == releaseDd5ee4edOldJSON.name {
			require.NotEqual(c, readFixture(release, "clips-results.txt"), results, "the spelling has changed")
		}
		state := c.requireHealthy()

		c.start(4)
		voter := replicated.Member{ID: 4, Kind: replicated.Voter, Address: clipperAddress(4)}
		require.NoError(c, c.nodes[0].Add(c.ctx(), voter))
		require.Equal(c, state, c.requireHealthy())

		c.stop()
		c.start(1, 2, 3, 4)
		require.Equal(c, state, c.requireHealthy())
	})
}

// The tolerance for another spelling must not hide that the application has changed.
func TestChangedResultBesideOtherSpellingsIsNoticed(t *testing.T) {
	forEachClipperCluster(t, func(c *clipperCluster, _ string) {
		c.result = func(request clip) (any, error) {
			if request.Text == "<café>" {
				request.Bytes = 1
			}
			return request.result()
		}
		// Node 3 replays the command, and finds the difference in its own record.
		c.start(3)
		c.start(1)
		require.ErrorIs(c, c.nodes[0].Wait(c.ctx()), replicated.ErrReplayDiffers)
		for _, n := range c.nodes {
			_ = n.Close(c.ctx()) // node 1 may have stopped for the same reason
		}
		c.nodes = nil
	})
}

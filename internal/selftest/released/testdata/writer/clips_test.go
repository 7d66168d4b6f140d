package released

// This file must use only the API that all releases since dd5ee4ed have. Like
// clipper_test.go, it needs little from other files.

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// writeClips writes both fixtures of a clipperCluster, and returns the results.
func writeClips(t *testing.T) (results string) {
	save := func(name, content string) {
		require.NoError(t, os.WriteFile(filepath.Join("testdata", thisRelease, name), []byte(content), 0o644))
	}
	for _, name := range []string{clipsInMemory, clipsOnDisk} {
		synctest.Test(t, func(t *testing.T) {
			c := newClipperCluster(t, name)
			c.start(1, 2, 3)
			time.Sleep(time.Minute)
			results = c.applyClips()
			if name == clipsInMemory {
				snapshotUncomparedResults(c)
			}
			c.applyClips()
			save(name+".txt", c.agreedState())
			time.Sleep(time.Minute)
			c.stop()

			var archive bytes.Buffer
			w := zip.NewWriter(&archive)
			require.NoError(t, w.AddFS(os.DirFS(c.dir)))
			require.NoError(t, w.Close())
			save(name+".zip", archive.String())
		})
	}
	save("clips-results.txt", results)
	return results
}

// snapshotUncomparedResults lets nodes 1 and 2 take a snapshot before node 3 has
// confirmed their results, so that they store the hashes beside it.
func snapshotUncomparedResults(c *clipperCluster) {
	c.agreedState() // all nodes have applied the commands
	for _, n := range c.nodes[:2] {
		require.NoError(c, n.Compact())
	}
	time.Sleep(time.Minute)
	for i, n := range c.nodes {
		require.Equal(c, i < 2, must(n.Status()).Snapshot > 0, "whether node %d has a snapshot", i+1)
	}
}

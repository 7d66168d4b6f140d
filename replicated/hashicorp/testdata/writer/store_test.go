package hashicorp_test

// TestWriteFixtures in internal/selftest/released compiles this file with the code of the
// releases since dd5ee4ed.

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

func TestWriteSnapshotStore(t *testing.T) {
	output := filepath.Join("testdata", os.Getenv("TENET_RELEASE"))
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		runStoreFixture(t, dir, func(f fixture) {
			f.stageAndApply("snapshot")
			require.NoError(t, f.Node().Compact())
			synctest.Wait()
			f.stageAndApply("tail")
			require.NoError(t, os.WriteFile(filepath.Join(output, "store.txt"), []byte(f.state()), 0o644))
		})
		var archive bytes.Buffer
		w := zip.NewWriter(&archive)
		require.NoError(t, w.AddFS(os.DirFS(dir)))
		require.NoError(t, w.Close())
		require.NoError(t, os.WriteFile(filepath.Join(output, "store.zip"), archive.Bytes(), 0o644))
	})
}

// stageAndApply adds a voter that is unreachable, and applies a command.
func (f fixture) stageAndApply(phase string) {
	require.NoError(f.t, f.AddVoter(raft.ServerID(phase), raft.ServerAddress(phase+":7000"), 0, time.Minute).Error())
	require.NoError(f.t, f.Apply([]byte(phase), time.Minute).Error())
}

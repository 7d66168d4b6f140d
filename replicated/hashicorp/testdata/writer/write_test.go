package hashicorp_test

// TestWriteFixtures in internal/selftest/released compiles this file and released_test.go
// with the code of a release. They must use only the API of d16ed477.

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/hashicorp"
)

func TestWrite(t *testing.T) {
	output := filepath.Join("testdata", os.Getenv("TENET_RELEASE"))
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		config, logs := fixtureConfig(dir), raft.NewInmemStore()
		require.NoError(t, logs.StoreLogs([]*raft.Log{
			{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(raft.Configuration{Servers: config.Servers})},
			{Index: 2, Term: importedTerm, Type: raft.LogCommand, Data: []byte("imported")},
		}))
		var backup, archive bytes.Buffer
		_, err := hashicorp.Import(&backup, &printer{}, hashicorp.Stores{ID: config.LocalID, Logs: logs, Snapshots: raft.NewInmemSnapshotStore()})
		require.NoError(t, err)
		require.NoError(t, hashicorp.Restore(config, &backup))

		runFixture(t, dir, func(f fixture) {
			f.write("snapshot")
			require.NoError(t, f.Node().Compact())
			synctest.Wait()
			f.write("tail")
			require.NoError(t, os.WriteFile(filepath.Join(output, "server.txt"), []byte(f.state()), 0o644))
		})
		w := zip.NewWriter(&archive)
		require.NoError(t, w.AddFS(os.DirFS(dir)))
		require.NoError(t, w.Close())
		require.NoError(t, os.WriteFile(filepath.Join(output, "server.zip"), archive.Bytes(), 0o644))
	})
}

package hashicorp_test

// See released_test.go. This file also runs at dd5ee4ed, and must use only its API.

import (
	"archive/zip"
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// The fixture is the only voter of a cluster that uses the program's snapshot store.
// Its snapshot and its log tail each have a command and a staged server.
func TestReleasedDataWithASnapshotStore(t *testing.T) {
	for _, release := range []string{"dd5ee4ed", "15c13a1f2"} {
		synctest.Test(t, func(t *testing.T) {
			want, err := os.ReadFile(filepath.Join("testdata", release, "store.txt"))
			require.NoError(t, err)
			archive, err := zip.OpenReader(filepath.Join("testdata", release, "store.zip"))
			require.NoError(t, err)
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, archive))
			require.NoError(t, archive.Close())

			var written string
			runStoreFixture(t, dir, func(f fixture) {
				require.Contains(t, f.fsm.restored, "snapshot")
				require.NotContains(t, f.fsm.restored, "tail")
				require.Equal(t, string(want), f.state())
				require.Contains(t, f.state(), "{Staging snapshot snapshot:7000}")
				require.Contains(t, f.state(), "{Staging tail tail:7000}")
				f.write("new")
				written = f.state()
			})
			runStoreFixture(t, dir, func(f fixture) { require.Equal(t, written, f.state()) })
		})
	}
}

// runStoreFixture calls do while the server leads. dir has its data directory and
// its snapshot store.
func runStoreFixture(t *testing.T, dir string, do func(fixture)) {
	store, err := raft.NewFileSnapshotStore(filepath.Join(dir, "store"), 1, io.Discard)
	require.NoError(t, err)
	config := fixtureConfig(filepath.Join(dir, "node"))
	config.Snapshots = store
	config.UseSnapshotStore = true

	fsm := &printer{}
	r, err := hashicorp.NewRaft(config, fsm)
	require.NoError(t, err)
	defer func() { require.NoError(t, r.Shutdown().Error()) }()
	time.Sleep(10 * time.Second) // virtual
	require.NoError(t, r.Barrier(time.Minute).Error())
	do(fixture{r, t, fsm})
}

package host

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
)

func TestErasingRemovesExactlyTheHostsFiles(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink(t.TempDir(), filepath.Join(dir, "log")); err != nil {
		t.Log("the log is a plain directory:", err)
	}
	create := func(name string) {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, nil, 0o600))
	}
	own := []string{fmt.Sprintf(quarantineFile, 1), fmt.Sprintf(discardedFile, 1), "log/00000001.wal", "blobs-1/1.writing"}
	for _, name := range metadataFiles {
		own = append(own, name, name+".copy", name+".new", name+".copy.new")
	}
	others := []string{"app.db", "NODE", "NODE-1", "PEERS.json", "IDENTITY.pem", "log/app.log", "blobs-1/a.blob", "blobs-7", "blobs-old/a"}
	for _, name := range slices.Concat(own, others) {
		create(name)
	}
	folder, err := disk.OS(dir)
	require.NoError(t, err)
	for range 2 {
		require.NoError(t, datadir.Erase(folder))
	}
	for _, name := range own {
		require.NoFileExists(t, filepath.Join(dir, name))
	}
	for _, name := range others {
		require.FileExists(t, filepath.Join(dir, name))
	}
	require.NoError(t, checkEmpty(folder, true))

	create("log/00000001.wal") // of a successor that has lost its identity
	require.ErrorContains(t, checkEmpty(folder, true), "log/00000001.wal")
}

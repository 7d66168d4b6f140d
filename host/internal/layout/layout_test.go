package layout

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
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
	own := []string{QuarantineFile(1), DiscardedFile(1), "log/00000001.wal", "blobs-1/1.writing"}
	for _, name := range MetadataFiles() {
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
	require.NoError(t, CheckEmpty(folder, true))

	create("log/00000001.wal") // of a successor that has lost its identity
	require.ErrorContains(t, CheckEmpty(folder, true), "log/00000001.wal")
}

func overwrite(t *testing.T, folder disk.Folder, name string, content []byte) {
	t.Helper()
	require.NoError(t, metafile.WritePlain(folder, name, content))
}

// Each flipped bit, truncation and deletion of a metadata file is harmless while
// its copy is intact, and is detected otherwise.
func TestMetadataSurvivesTheCorruptionOfOneFile(t *testing.T) {
	folder := disktest.New(1).Folder()
	require.NoError(t, metafile.WriteJSON(folder, PeersFile, map[int]string{2: "0123"}))
	want, err := Read(folder, PeersFile)
	require.NoError(t, err)
	good, err := metafile.ReadPlain(folder, PeersFile)
	require.NoError(t, err)
	var bad [][]byte
	for i := range good {
		bad = append(bad, good[:i])
		for bit := range 8 {
			flipped := []byte(string(good))
			flipped[i] ^= 1 << bit
			bad = append(bad, flipped)
		}
	}
	for _, content := range bad {
		overwrite(t, folder, PeersFile+metafile.CopySuffix, good)
		overwrite(t, folder, PeersFile, content)
		got, err := Read(folder, PeersFile)
		require.NoError(t, err)
		require.Equal(t, want, got)

		require.NoError(t, folder.Remove(PeersFile+metafile.CopySuffix))
		if got, err = Read(folder, PeersFile); err == nil { // only the checksum is cut off
			require.JSONEq(t, string(want), string(got))
		} else {
			require.ErrorIs(t, err, metafile.ErrCorrupt)
		}
	}
}

func TestFilesThatMayPrecedeTheIdentity(t *testing.T) {
	for name, want := range map[string]struct{ founder, joiner bool }{
		"IDENTITY.new":  {true, true},
		"IDENTITY.copy": {false, false},
		"PEERS.copy":    {false, true},
		"ADDRESSES":     {false, true},
		"INCOMPLETE-1":  {false, true},
		"app.db":        {false, false},
	} {
		require.Equal(t, want.founder, precedesIdentity(name, false), name)
		require.Equal(t, want.joiner, precedesIdentity(name, true), name)
	}
}

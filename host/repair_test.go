package host_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

// The folder of a group is empty until its first snapshot, and many ways to copy
// files leave empty folders out.
func TestRepairRefusesAFolderThatNamesNoGroup(t *testing.T) {
	c := config(transporttest.NewLocal(1), nil, 1)
	c.Dir = t.TempDir()
	h, _, _ := start(t, c, 1)
	require.NoError(t, h.Close())
	require.NoError(t, os.WriteFile(filepath.Join(c.Dir, "PEERS"), []byte(`{"2": "00"}`), 0o600))
	repaired := 0
	records := func(host.Identity) ([]machine.Record, error) {
		repaired++
		return nil, nil
	}

	group := filepath.Join(c.Dir, "blobs-1")
	require.NoError(t, os.RemoveAll(group))
	require.ErrorContains(t, host.Repair(c, records), "such as blobs-1")
	require.NoFileExists(t, filepath.Join(c.Dir, "log", "00000001.wal.damaged"))

	require.NoError(t, os.Mkdir(group, 0o700))
	require.NoError(t, host.Repair(c, records))
	require.FileExists(t, filepath.Join(c.Dir, "log", "00000001.wal.damaged"))
	require.Equal(t, 1, repaired)
	h, _, _ = start(t, c, 1)
	require.True(t, h.Identity().Repaired)
	require.NoError(t, h.Close())
}

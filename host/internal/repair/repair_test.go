package repair_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/repair"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

func TestARepairKeepsTheFilesOfEarlierOnes(t *testing.T) {
	dir := disktest.New(1).Folder()
	none := func(identity.Identity) ([]machine.Record, error) { return nil, nil }
	require.NoError(t, identity.Write(dir, identity.Identity{Node: 1, Log: true}))
	_, _, err := repair.Begin(nil, dir, none)
	require.ErrorContains(t, err, "has never had a peer")

	require.NoError(t, metafile.WriteJSON(dir, layout.PeersFile, map[int]string{2: "b"}))
	sub, err := dir.Sub(layout.BlobsDir(7))
	require.NoError(t, err)
	for range 2 {
		require.NoError(t, metafile.WritePlain(sub, "a", nil))
		id, initial, err := repair.Begin(nil, dir, none)
		require.NoError(t, err)
		require.NotZero(t, id.Repair)
		require.Equal(t, identity.Identity{Node: 1, Unfinished: true, Repaired: true, Repair: id.Repair}, id)
		require.Contains(t, initial, uint64(7))
	}
	names, err := sub.Names()
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"a.damaged", "a.2.damaged"}, names)
}

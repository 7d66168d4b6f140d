package identity

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/machine"
)

func TestTheFormatOfTheFile(t *testing.T) {
	dir := disktest.New(1).Folder()
	id := Identity{Cluster: "c", Node: 1, Nodes: []machine.NodeID{1}, Directory: [16]byte{15: 1}, HasCatalog: true}
	require.NoError(t, Write(dir, id))
	text, err := layout.Read(dir, layout.IdentityFile)
	require.NoError(t, err)
	require.JSONEq(t, `{"format": "tenet data folder, format 2 (with created or destroyed groups)",
		"cluster": "c", "node": 1, "nodes": [1], "origin": "", "log": false,
		"folder": "00000000000000000000000000000001"}`, string(text))
	read, err := Read(dir)
	require.NoError(t, err)
	require.Equal(t, id, read)

	_, err = parse([]byte(`{"format": "format 3"}`))
	require.ErrorContains(t, err, `the format is "format 3"`)
	_, err = parse([]byte(`{"format": "tenet data folder, format 1", "folder": "00"}`))
	require.ErrorContains(t, err, "expected 32 hexadecimal digits")
}

func TestDirectoryIDsDistinguishClustersOfOneName(t *testing.T) {
	type table = map[machine.NodeID]string
	id := Identity{Cluster: "c"}
	require.NoError(t, CheckSameCluster(id, id, table{1: "a", 3: "c"}, table{2: "b", 3: "c"}))
	require.ErrorIs(t, CheckSameCluster(id, id, table{3: "c"}, table{3: "x"}), ErrMismatch)
	require.ErrorContains(t, CheckSameCluster(id, Identity{Cluster: "c", Origin: "backup"}, nil, nil), "the origin")
}

func TestANameThatIsNotUTF8OwnsItsDirectory(t *testing.T) {
	dir := disktest.New(1).Folder()
	require.NoError(t, Write(dir, Identity{Cluster: "z\xfc\xfcrich", Node: 1, Nodes: []machine.NodeID{1}}))
	id, err := Read(dir)
	require.NoError(t, err)
	require.NoError(t, id.CheckOwner(1, "z\xfc\xfcrich"))
	require.ErrorIs(t, id.CheckOwner(1, "zürich"), ErrMismatch)
}

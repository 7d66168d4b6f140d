// Package release7 lets a test in virtual time have a cluster whose upgrade is not final.
// Package released has the tests with real nodes of that release.
package release7

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
)

// Backdate gives the data directory of a stopped node the identity that release 7 would have
// written.
func Backdate(t testing.TB, dir disk.Folder) {
	t.Helper()
	const file = "IDENTITY"
	var identity map[string]any
	require.NoError(t, metafile.ReadJSON(dir, file, &identity))
	require.NotEmpty(t, identity, "the node has never started")

	identity["format"] = "tenet data folder, format 1"
	if identity["catalog"] == true {
		identity["format"] = "tenet data folder, format 2 (with created or destroyed groups)"
	}
	delete(identity, "catalog")
	require.NoError(t, metafile.WriteJSON(dir, file, identity))
}

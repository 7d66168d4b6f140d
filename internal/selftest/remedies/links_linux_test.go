//go:build extended

package remedies

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/datadir"
)

func TestRootFollowsNoLinkToItsOwnFiles(t *testing.T) {
	if os.Geteuid() != rootUser {
		t.Skip("run the test as root")
	}
	dir, private := t.TempDir(), t.TempDir()
	require.NoError(t, os.Chown(dir, serviceUser, serviceUser))
	for name, user := range map[string]int{"secret": rootUser, "moved": serviceUser} {
		target := filepath.Join(private, name)
		require.NoError(t, os.WriteFile(target, nil, 0o600))
		require.NoError(t, os.Chown(target, user, user))
		require.NoError(t, os.Symlink(target, filepath.Join(dir, name)))
	}
	require.NoError(t, os.Symlink(filepath.Join(private, "nologin"), filepath.Join(dir, "LOCK")))

	folder, err := datadir.OpenAsOwner(dir, nil)
	require.NoError(t, err)
	_, err = folder.Lock()
	require.ErrorContains(t, err, "is a link")
	require.NoFileExists(t, filepath.Join(private, "nologin"))
	_, err = folder.Open("secret")
	require.ErrorContains(t, err, "is a link")

	file, err := folder.Open("moved")
	require.NoError(t, err, "the service may keep its own files elsewhere")
	require.NoError(t, file.Close())
}

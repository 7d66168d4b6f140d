//go:build extended

package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// serviceUser is the user of the server in these tests, which themselves run as root.
const serviceUser = 65534

func chownAll(t *testing.T, dir string, user int) {
	require.NoError(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Lchown(path, user, user)
	}))
}

// requireRefusal starts the server, which must exit with this advice and no other.
func (n *namedProcess) requireRefusal(advice string) {
	n.t.Helper()
	require.NoError(n.t, os.Truncate(n.log, 0))
	n.launch()
	select {
	case <-n.exited:
	case <-time.After(longestWait):
		require.FailNow(n.t, "the server runs")
	}
	require.Contains(n.t, n.logged(), advice)
	require.NotRegexp(n.t, `corrupt|delete|replace|panic|crashes-and-disk-failures`, n.logged())
}

func TestAServerWithoutAccessNamesTheCause(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("changing the user needs root: run go test -exec sudo")
	}
	t.Parallel()
	n := planNamed(t, 1, 1)[0]
	top := filepath.Dir(n.dir)
	if err := os.Chown(top, serviceUser, serviceUser); err != nil {
		t.Skipf("this container has no other users: %v", err)
	}
	require.NoError(t, os.Chmod(filepath.Dir(top), 0o755))
	n.user = &syscall.Credential{Uid: serviceUser, Gid: serviceUser}
	n.launch()
	putKey(t, n.client(), "key")
	n.end(syscall.SIGTERM)

	for _, pattern := range []string{".", "IDENTITY*", "kv", "kv/MANIFEST*", "kv/OPTIONS*", "kv/*.sst"} {
		t.Log("root has", pattern)
		paths, err := filepath.Glob(filepath.Join(n.dir, pattern))
		require.NoError(t, err)
		require.NotEmpty(t, paths, pattern)
		for _, path := range paths {
			chownAll(t, path, 0)
			require.NoError(t, os.Chmod(path, 0o700))
		}
		n.requireRefusal("chown -R")
		chownAll(t, n.dir, serviceUser)
	}

	if err := syscall.Mount(n.dir, n.dir, "", syscall.MS_BIND, ""); err != nil {
		t.Log("no read-only mount is tried, because mounting needs CAP_SYS_ADMIN:", err)
	} else {
		t.Cleanup(func() { require.NoError(t, syscall.Unmount(n.dir, syscall.MNT_DETACH)) })
		require.NoError(t, syscall.Mount("", n.dir, "", syscall.MS_REMOUNT|syscall.MS_BIND|syscall.MS_RDONLY, ""))
		n.requireRefusal("mount the file system for writing")
		require.NoError(t, syscall.Mount("", n.dir, "", syscall.MS_REMOUNT|syscall.MS_BIND, ""))
	}

	n.launch()
	requireKey(t, n.client(), "key")
}

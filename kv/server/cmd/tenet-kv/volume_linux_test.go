//go:build extended

package main

import (
	"crypto/rand"
	"errors"
	"flag"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// ownMounts is the variable that tells the test binary that its mounts are private.
const ownMounts = "TENET_KV_TEST_OWN_MOUNTS"

// mayMount reports whether this process has its own mount namespace, so that no mount
// outlives it. Otherwise it runs the test in a process that has one, and returns false.
func mayMount(t *testing.T) bool {
	if os.Getenv(ownMounts) != "" {
		return true
	}
	self, err := os.Executable()
	require.NoError(t, err)
	timeout := flag.Lookup("test.timeout").Value.String()
	command := exec.Command(self, "-test.v", "-test.run=^"+t.Name()+"$", "-test.timeout="+timeout)
	command.Env = append(os.Environ(), ownMounts+"=1")
	var output strings.Builder
	command.Stdout = io.MultiWriter(t.Output(), &output)
	command.Stderr = command.Stdout
	command.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	if err := command.Start(); err != nil {
		t.Skipf("cannot mount a small file system: %v; run the test as root", err)
	}
	require.NoError(t, command.Wait())
	if strings.Contains(output.String(), "--- SKIP") {
		t.SkipNow() // the output has the reason
	}
	return false
}

// volume is a small file system.
type volume struct {
	t    *testing.T
	dir  string
	kind string
}

// newVolume takes the kind of file system: ext4 or xfs.
func newVolume(t *testing.T, kind string) volume {
	v := volume{t, t.TempDir(), kind}
	image := filepath.Join(t.TempDir(), "image")
	for _, args := range [][]string{{"truncate", "-s", "1G", image}, {"mkfs." + kind, "-q", image}, {"mount", "-o", "loop", image, v.dir}} {
		if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
			t.Skipf("%s: %v: %s; the test needs e2fsprogs, xfsprogs and loop devices", args[0], err, out)
		}
	}
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(v.dir, syscall.MNT_DETACH)) })
	return v
}

// fill takes all free space, and also what becomes free later, as a runaway log file does.
// free removes that file.
func (v volume) fill() (free func()) {
	file, err := os.Create(filepath.Join(v.dir, "filler"))
	require.NoError(v.t, err)
	var size int64
	grow := func() {
		for step := int64(128 << 20); step >= 4<<10; {
			err := syscall.Fallocate(int(file.Fd()), 0, size, step)
			switch {
			case err == nil:
				size += step
			case !errors.Is(err, syscall.EINTR):
				step /= 8
			}
		}
		// XFS still has the free inodes of its last chunk.
		for isFree := v.kind == "xfs"; isFree; {
			isFree = os.WriteFile(filepath.Join(v.dir, "filler-"+rand.Text()), nil, 0o600) == nil
		}
	}
	grow()

	stop := make(chan struct{})
	var growing sync.WaitGroup
	growing.Go(func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(20 * time.Millisecond):
				grow()
			}
		}
	})
	free = sync.OnceFunc(func() {
		close(stop)
		growing.Wait()
		require.NoError(v.t, errors.Join(file.Close(), os.Remove(file.Name())))
	})
	v.t.Cleanup(free)
	return free
}

//go:build extended

package remedies

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/replicated"
)

// These tests change the user of the whole process, so they must not be parallel.

const (
	rootUser    = 0
	serviceUser = 65534
	otherUser   = 65533
)

// become changes the effective user and group of the process.
func (w *world) become(user int) {
	w.t.Helper()
	w.must(syscall.Seteuid(rootUser))
	w.must(syscall.Setegid(user))
	w.must(syscall.Seteuid(user))
}

// asService runs a story in which node 1 is a cluster of its own, and runs as serviceUser.
// It has a snapshot and a later write, and is stopped. The story begins as root, and gets
// the directory in which the data directories are.
func asService(t *testing.T, s service, story func(w *world, top string)) {
	if os.Geteuid() != rootUser {
		t.Skip("changing the user needs root: run go test -exec sudo")
	}
	top, err := os.MkdirTemp("", "tenet-access") // only root can enter the parent of t.TempDir
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(top)) })
	if err := os.Chown(top, serviceUser, serviceUser); err != nil {
		t.Skipf("this container has no other users: %v", err)
	}
	require.NoError(t, os.Chmod(top, 0o755))
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, s, remedy{nodes: 1})
		defer w.become(rootUser)
		defer w.end()
		w.servers[1].dir = filepath.Join(top, "1")
		w.become(serviceUser)
		w.create(1)
		w.write(1)
		w.must(w.replica(1).Compact())
		w.write(1)
		w.takeBackup(1)
		w.stop(1)
		w.become(rootUser)
		story(w, top)
	})
}

// arriveAsService starts stopped nodes as serviceUser, and ends the story.
func (w *world) arriveAsService(ids ...nodeID) {
	w.t.Helper()
	w.become(serviceUser)
	w.start(ids...)
	w.checkArrival()
}

// walk visits a directory and all that it contains. It follows no link.
func (w *world) walk(dir string, visit func(path string, info fs.FileInfo)) {
	w.t.Helper()
	w.must(filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			visit(path, info)
		}
		return err
	}))
}

// chownAll is chown -R.
func (w *world) chownAll(dir string, user int) {
	w.walk(dir, func(path string, _ fs.FileInfo) { w.must(os.Lchown(path, user, user)) })
}

func (w *world) requireOwner(dir string, user int) {
	w.t.Helper()
	w.walk(dir, func(path string, info fs.FileInfo) {
		stat := info.Sys().(*syscall.Stat_t)
		require.EqualValues(w.t, user, stat.Uid, path)
		require.EqualValues(w.t, user, stat.Gid, path)
	})
}

// fingerprint describes every name and byte below a directory.
func (w *world) fingerprint(dir string) map[string]string {
	all := map[string]string{}
	w.walk(dir, func(path string, info fs.FileInfo) {
		all[path] = fmt.Sprint(info.Mode(), info.ModTime())
		if info.Mode().IsRegular() {
			content, err := os.ReadFile(path)
			w.must(err)
			all[path] += fmt.Sprint(crc32.ChecksumIEEE(content))
		}
	})
	return all
}

// moveLog moves the log of node 1 to another directory, and leaves a link.
func (w *world) moveLog(to string) {
	link := filepath.Join(w.servers[1].dir, "log")
	w.must(os.Rename(link, to))
	w.must(os.Symlink(to, link))
	w.must(os.Lchown(link, serviceUser, serviceUser))
}

// restoreInPlace empties the data directory of node 1, and restores a backup into it.
func (w *world) restoreInPlace(backup []byte) error {
	dir := w.servers[1].dir
	w.must(os.RemoveAll(dir))
	w.must(os.Mkdir(dir, 0o700))
	w.chownAll(dir, serviceUser)
	return replicated.Restore(w.config(1), bytes.NewReader(backup))
}

func TestCommandsOfRootKeepTheOwner(t *testing.T) {
	for name, command := range map[string]func(w *world, top string){
		"recover": func(w *world, _ string) { w.must(w.recoverFrom(1)) },
		"restore": func(w *world, _ string) { w.must(w.restoreInPlace(w.backup)) },
		"forget": func(w *world, _ string) {
			left, err := replicated.Inspect(w.config(1))
			w.must(err)
			require.NotEmpty(w.t, left.Settings)
			for name := range left.Settings {
				w.must(replicated.ForgetSetting(w.config(1), name))
			}
		},
		"detach": func(w *world, _ string) {
			w.edit = func(c *replicated.Config) { c.Cluster = "staging" }
			w.must(replicated.Detach(w.config(1), "tenet"))
		},
		"a restore that fails midway": func(w *world, top string) {
			w.refused(w.restoreInPlace(w.backup[:len(w.backup)-1]))
			require.FileExists(w.t, filepath.Join(top, "1", "IDENTITY"))
			w.become(serviceUser)
			w.must(replicated.Restore(w.config(1), bytes.NewReader(w.backup)))
		},
		"repair": func(w *world, top string) {
			w.become(serviceUser)
			w.start(1)
			second := w.newJoiner()
			w.servers[second].dir = filepath.Join(top, "2")
			changeMembers(w, nil, second)
			w.add()
			w.stop(second)
			w.become(rootUser)
			w.must(replicated.Repair(w.config(second)))
			w.requireOwner(w.servers[second].dir, serviceUser)
			w.become(serviceUser)
			w.start(second)
			w.await("the node is ready", w.replica(second).Ready)
			w.stop(1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			asService(t, onRaft, func(w *world, top string) {
				command(w, top)
				w.requireOwner(w.servers[1].dir, serviceUser)
				w.arriveAsService(1)
			})
		})
	}
}

// The owner that counts is the user of the node, whoever has the directory itself.
func TestTheOwnerIsTheUserOfTheNode(t *testing.T) {
	t.Run("a volume of root that all may write", func(t *testing.T) {
		asService(t, onRaft, func(w *world, _ string) {
			w.must(os.Chown(w.servers[1].dir, rootUser, rootUser))
			w.must(os.Chmod(w.servers[1].dir, 0o777))
			w.must(w.recoverFrom(1))
			w.arriveAsService(1)
		})
	})
	t.Run("a node of root in a directory of a user", func(t *testing.T) {
		asService(t, onRaft, func(w *world, _ string) {
			dir := w.servers[1].dir
			w.chownAll(dir, rootUser)
			w.must(os.Chown(dir, otherUser, otherUser))
			w.must(w.recoverFrom(1))
			w.requireOwner(filepath.Join(dir, "IDENTITY"), rootUser)
		})
	})
}

// otherUser cannot give files away, like root in a rootless container.
func TestACommandThatCannotKeepTheOwnerWarns(t *testing.T) {
	asService(t, onRaft, func(w *world, _ string) {
		dir := w.servers[1].dir
		w.walk(dir, func(path string, _ fs.FileInfo) { w.must(os.Chmod(path, 0o777)) })
		w.become(otherUser)
		w.must(w.recoverFrom(1))
		w.awaitAdvice(fmt.Sprintf("chown -R %d:%d %s", serviceUser, serviceUser, dir))
		w.become(rootUser)
		w.chownAll(dir, serviceUser)
		w.arriveAsService(1)
	})
}

func TestALinkGetsTheOwnerNoFileElsewhere(t *testing.T) {
	for name, user := range map[string]int{"the service's own volume": serviceUser, "a directory of root": rootUser} {
		t.Run(name, func(t *testing.T) {
			asService(t, onRaft, func(w *world, top string) {
				dir, volume := w.servers[1].dir, filepath.Join(top, "volume")
				w.refused(w.restoreInPlace(w.backup[:len(w.backup)-1])) // its repetition writes a new log
				w.moveLog(volume)
				w.chownAll(volume, user)
				w.must(replicated.Restore(w.config(1), bytes.NewReader(w.backup)))
				require.FileExists(w.t, filepath.Join(volume, "00000001.wal"))
				w.requireOwner(volume, user)
				w.requireOwner(dir, serviceUser)
			})
		})
	}
}

func TestFilesOfRootAreNotCalledCorrupt(t *testing.T) {
	for _, pattern := range []string{".", "LOCK", "IDENTITY*", "NODE-SETTINGS*", "roster/*", "log", "log/*", "blobs-1", "blobs-1/*.blob", "blobs-1/RESULTS"} {
		t.Run(pattern, func(t *testing.T) {
			s := onRaft
			if pattern == "roster/*" {
				s = onNames
			}
			asService(t, s, func(w *world, _ string) {
				dir := w.servers[1].dir
				paths, err := filepath.Glob(filepath.Join(dir, pattern))
				w.must(err)
				require.NotEmpty(w.t, paths)
				for _, path := range paths {
					w.chownAll(path, rootUser)
				}
				w.become(serviceUser)
				w.launch(1)
				err = w.awaitFailure(1)
				require.ErrorIs(w.t, err, fs.ErrPermission)
				require.Regexp(w.t, `runs as user 65534, and \S+ belongs to user 0, .* chown -R`, err.Error())
				w.requireNothingCondemned()

				w.become(rootUser)
				w.chownAll(dir, serviceUser)
				w.arriveAsService(1)
			})
		})
	}
}

// look runs the commands that only look, and checks what they find.
func (w *world) look() {
	w.t.Helper()
	left, err := replicated.Inspect(w.config(1))
	w.must(err)
	log, err := replicated.ReadLog(w.config(1), replicated.LogRange{})
	w.must(err)
	require.NotEmpty(w.t, log.Entries)
	require.Equal(w.t, log.Last, left.Groups[0].Last)
}

func TestLookingChangesNothing(t *testing.T) {
	for name, prepare := range map[string]func(w *world, top string){
		"as root": func(*world, string) {},
		"a copy of a running node, without a lock file": func(w *world, top string) {
			w.start(1)
			w.write(1)
			synctest.Wait()
			copied := filepath.Join(top, "copy")
			w.must(os.CopyFS(copied, os.DirFS(w.servers[1].dir)))
			w.stop(1)
			w.servers[1].dir = copied
			w.must(os.Remove(filepath.Join(copied, "LOCK")))
			w.must(os.Remove(filepath.Join(copied, "IDENTITY.copy")))
			w.must(os.WriteFile(filepath.Join(copied, "blobs-1", "1.writing"), nil, 0o600))
		},
		"the log is on another volume": func(w *world, top string) { w.moveLog(filepath.Join(top, "volume")) },
		"without the permission to write": func(w *world, top string) {
			w.walk(top, func(path string, _ fs.FileInfo) { w.must(os.Chmod(path, 0o555)) })
			w.become(otherUser)
		},
	} {
		t.Run(name, func(t *testing.T) {
			asService(t, onRaft, func(w *world, top string) {
				prepare(w, top)
				before := w.fingerprint(top)
				w.look()
				require.Equal(w.t, before, w.fingerprint(top))
			})
		})
	}
}

func TestLookingRefusesARunningNode(t *testing.T) {
	asService(t, onRaft, func(w *world, _ string) {
		w.start(1)
		_, err := replicated.Inspect(w.config(1))
		require.ErrorIs(w.t, err, disk.ErrLocked)
	})
}

func TestAReadOnlyMount(t *testing.T) {
	asService(t, onRaft, func(w *world, _ string) {
		dir := w.servers[1].dir
		if err := syscall.Mount(dir, dir, "", syscall.MS_BIND, ""); err != nil {
			w.t.Skipf("mounting needs CAP_SYS_ADMIN: %v", err)
		}
		defer func() {
			w.become(rootUser)
			w.must(syscall.Unmount(dir, syscall.MNT_DETACH))
		}()
		w.must(syscall.Mount("", dir, "", syscall.MS_REMOUNT|syscall.MS_BIND|syscall.MS_RDONLY, ""))
		w.look()

		const advice = "mount the file system for writing"
		require.ErrorContains(w.t, w.recoverFrom(1), advice)
		w.failToStart(1)
		w.awaitAdvice(advice)
		w.requireNothingCondemned()

		w.must(syscall.Mount("", dir, "", syscall.MS_REMOUNT|syscall.MS_BIND, ""))
		w.arriveAsService(1)
	})
}

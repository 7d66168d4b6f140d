//go:build extended

package remedies

import (
	"context"
	"net"
	"path"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/unblock"
)

// emptyDisk gives a stopped machine an empty data directory. It stands for a lost
// disk, and for an operator who empties the directory or moves it away.
func (w *world) emptyDisk(ids ...nodeID) {
	for _, id := range ids {
		if w.realFiles {
			w.servers[id].dir = w.t.TempDir()
			continue
		}
		w.servers[id].disk = disktest.New(uint64(id))
	}
}

// copyDisk returns a snapshot of a simulated disk.
func (w *world) copyDisk(id nodeID) *disktest.Disk {
	type forker interface{ Fork(uint64) *disktest.Disk }
	return w.servers[id].disk.Folder().(forker).Fork(uint64(id))
}

// folder opens a directory of a machine. The name "." is the data directory.
func (w *world) folder(id nodeID, name string) disk.Folder {
	w.t.Helper()
	var folder disk.Folder
	var err error
	if s := w.servers[id]; s.dir != "" {
		folder, err = disk.OS(s.dir)
		w.must(err)
	} else {
		folder = scheduledFolder{s.disk.Folder(), w.rt}
	}
	if name == "." {
		return folder
	}
	for part := range strings.SplitSeq(name, "/") {
		folder, err = folder.Sub(part)
		w.must(err)
	}
	return folder
}

// files returns the paths that match a pattern, such as "log/*.wal". There must be one.
func (w *world) files(id nodeID, pattern string) []string {
	w.t.Helper()
	dir := path.Dir(pattern)
	names, err := w.folder(id, dir).Names()
	w.must(err)
	var paths []string
	for _, name := range names {
		if matched, _ := path.Match(path.Base(pattern), name); matched {
			paths = append(paths, path.Join(dir, name))
		}
	}
	require.NotEmpty(w.t, paths, "node %d has no file %s among %v", id, pattern, names)
	return paths
}

// corrupt changes the fourth byte of each file that matches a pattern.
func (w *world) corrupt(id nodeID, pattern string) {
	w.t.Helper()
	for _, name := range w.files(id, pattern) {
		file, err := w.folder(id, path.Dir(name)).Open(path.Base(name))
		w.must(err)
		var b [1]byte
		_, err = file.ReadAt(b[:], 3)
		w.must(err)
		b[0] ^= 0xff
		_, err = file.WriteAt(b[:], 3)
		w.must(err)
		w.must(file.Sync())
		w.must(file.Close())
	}
}

// remove deletes the files that match a pattern.
func (w *world) remove(id nodeID, pattern string) {
	w.t.Helper()
	folder := w.folder(id, path.Dir(pattern))
	for _, name := range w.files(id, pattern) {
		w.must(folder.Remove(path.Base(name)))
	}
	w.must(folder.Sync())
}

// unblock is "tenet node unblock --yes".
func (w *world) unblock(id nodeID, reason string) error {
	folder := w.config(id).Folder // it has the faults of the machine's disk
	if folder == nil {
		folder = w.folder(id, ".")
	}
	return unblock.Run(context.Background(), unblock.Config{
		Folder: folder,
		Dial: func(_ context.Context, address string) (net.Conn, error) {
			return w.network("operator").Dial(w.ctx(), address) // the command's timeout is in real time
		},
		Confirm: func(description string) error {
			w.said.add(description)
			return nil
		},
	}, reason)
}

// removeDirectory deletes a subdirectory of the data directory, with its files.
func (w *world) removeDirectory(id nodeID, name string) {
	w.t.Helper()
	top := w.folder(id, ".")
	subs, err := top.Subs()
	w.must(err)
	require.True(w.t, slices.Contains(subs, name), "node %d has no subdirectory %s", id, name)
	sub := w.folder(id, name)
	files, err := sub.Names()
	w.must(err)
	for _, file := range files {
		w.must(sub.Remove(file))
	}
	w.must(sub.Sync())
	w.must(top.Remove(name))
}

package unwritten

import (
	"path"
	"syscall"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
)

// Watch returns the data directory as a Folder whose failed writes are reported.
func (w *Watcher) Watch(dir disk.Folder) disk.Folder { return folder{dir, w, "."} }

type folder struct {
	disk.Folder
	watcher *Watcher
	path    string
}

// Scheduler is for sched.Of.
func (f folder) Scheduler() *sched.Scheduler { return f.watcher.rt }

func (f folder) Create(name string) (disk.File, error) {
	created, err := f.Folder.Create(name)
	f.watcher.noteFailure(path.Join(f.path, name), err)
	return f.watchFile(name, created, err)
}

// Open reports no failure, since most files are opened for reading.
func (f folder) Open(name string) (disk.File, error) {
	opened, err := f.Folder.Open(name)
	return f.watchFile(name, opened, err)
}

func (f folder) watchFile(name string, inner disk.File, err error) (disk.File, error) {
	if err != nil {
		return nil, err
	}
	watched := file{inner, f.watcher, path.Join(f.path, name)}
	if conn, isReal := inner.(syscall.Conn); isReal {
		return realFile{watched, conn}, nil
	}
	return watched, nil
}

func (f folder) Rename(from, to string) error {
	err := f.Folder.Rename(from, to)
	f.watcher.Note(path.Join(f.path, from), err)
	return err
}

// Remove does not end the report of a write, since a partial file is removed after a failure.
func (f folder) Remove(name string) error {
	err := f.Folder.Remove(name)
	f.watcher.noteFailure(path.Join(f.path, name), err)
	return err
}

func (f folder) Sync() error {
	err := f.Folder.Sync()
	f.watcher.Note(f.path, err)
	return err
}

func (f folder) Sub(name string) (disk.Folder, error) {
	below := path.Join(f.path, name)
	sub, err := f.Folder.Sub(name)
	f.watcher.noteFailure(below, err)
	if err != nil {
		return nil, err
	}
	return folder{sub, f.watcher, below}, nil
}

type file struct {
	disk.File
	watcher *Watcher
	path    string
}

// A realFile keeps the access to the descriptor, with which package blob paces the disk.
// A failure there fails the snapshot, which has a report of its own.
type realFile struct {
	file
	syscall.Conn
}

func (f file) WriteAt(b []byte, offset int64) (int, error) {
	n, err := f.File.WriteAt(b, offset)
	f.watcher.noteFailure(f.path, err)
	return n, err
}

// Sync ends the report of the file if it succeeds.
func (f file) Sync() error {
	err := f.File.Sync()
	f.watcher.Note(f.path, err)
	return err
}

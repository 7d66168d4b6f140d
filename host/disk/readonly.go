package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

// ReadOnly returns the existing directory at path, for reading alone. It needs no
// permission to write, and works on a read-only file system. Whatever would change
// the directory or a file fails, and Sub fails for a missing subdirectory.
//
// Its Lock fails with ErrLocked while a writer has the lock, and then keeps writers
// out. If the directory has never been locked, Lock does nothing, since it would have
// to create a file.
func ReadOnly(path string) (Folder, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return nil, &fs.PathError{Op: "open directory", Path: path, Err: fmt.Errorf("it is a file: %w", fs.ErrExist)}
	}
	if runtime.GOOS == "windows" {
		return asideFolder{readOnlyFolder{folder(path)}}, nil
	}
	return readOnlyFolder{folder(path)}, nil
}

// readOnlyFolder does not embed dir, so that it inherits no method that writes.
type readOnlyFolder struct{ dir folder }

func (f readOnlyFolder) Open(name string) (File, error) { return f.dir.open(name, os.O_RDONLY) }
func (f readOnlyFolder) Names() ([]string, error)       { return f.dir.Names() }
func (f readOnlyFolder) Subs() ([]string, error)        { return f.dir.Subs() }
func (readOnlyFolder) Sync() error                      { return nil }

func (readOnlyFolder) Create(name string) (File, error) { return nil, refuseChange("create", name) }
func (readOnlyFolder) Rename(from, _ string) error      { return refuseChange("rename", from) }
func (readOnlyFolder) Remove(name string) error         { return refuseChange("remove", name) }

func refuseChange(op, name string) error {
	return &fs.PathError{Op: op, Path: name, Err: fmt.Errorf("the directory is open only for reading: %w", errors.ErrUnsupported)}
}

func (f readOnlyFolder) Sub(name string) (Folder, error) {
	path, err := f.dir.path(name)
	if err != nil {
		return nil, err
	}
	return ReadOnly(path)
}

func (f readOnlyFolder) Lock() (unlock func() error, err error) {
	path := filepath.Join(string(f.dir), lockName)
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return func() error { return nil }, nil
	}
	if err != nil {
		return nil, err
	}
	if err := lockForReading(file); err != nil {
		_ = file.Close()
		return nil, &fs.PathError{Op: "lock", Path: path, Err: err}
	}
	return file.Close, nil
}

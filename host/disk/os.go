package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// lockName is the file that is locked instead of its directory.
const lockName = "LOCK"

// OS returns the directory at path. If it does not exist, OS creates it and its
// parents durably.
func OS(path string) (Folder, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	if err := makeFolder(path, syncFolder); err != nil {
		return nil, err
	}
	if runtime.GOOS == "windows" {
		return newAsideFolder(folder(path)), nil
	}
	return folder(path), nil
}

// makeFolder makes a directory and those above it, each synced into the one
// above.
func makeFolder(path string, sync func(dir string) error) error {
	above := filepath.Dir(path)
	info, err := os.Stat(path)
	if err == nil {
		if !info.IsDir() {
			return &fs.PathError{Op: "open directory", Path: path, Err: fmt.Errorf("it is a file: %w", fs.ErrExist)}
		}
		// A process may have made it and died before it synced it.
		if err := sync(above); err != nil && !neverSyncs(err) {
			return err
		}
		return nil
	}
	if above == path {
		return err
	}
	if err := makeFolder(above, sync); err != nil {
		return err
	}
	// Another process may make it at the same time.
	if err := os.Mkdir(path, 0o700); err != nil && !os.IsExist(err) {
		return err
	}
	return sync(above)
}

// neverSyncs reports whether the error of a directory's sync is permanent: the
// process may not read the directory, or its file system is read-only or has no
// sync, like squashfs. Then makeFolder cannot have succeeded in that directory,
// so its entries are someone else's, such as the mount point of a volume.
func neverSyncs(err error) bool {
	return errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) ||
		errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.EROFS)
}

type folder string

func (f folder) path(name string) (string, error) {
	if name == "" || name != filepath.Base(name) || !filepath.IsLocal(name) || name == lockName {
		return "", &fs.PathError{Op: "open", Path: name, Err: fs.ErrInvalid}
	}
	return filepath.Join(string(f), name), nil
}

func (f folder) Create(name string) (File, error) {
	return f.open(name, os.O_RDWR|os.O_CREATE|os.O_EXCL)
}

func (f folder) Open(name string) (File, error) { return f.open(name, os.O_RDWR) }

func (f folder) open(name string, flags int) (File, error) {
	path, err := f.path(name)
	if err != nil {
		return nil, err
	}
	opened, err := openFile(path, flags)
	if err != nil {
		return nil, err
	}
	return &file{opened}, nil
}

func (f folder) Rename(from, to string) error {
	old, err := f.path(from)
	if err != nil {
		return err
	}
	path, err := f.path(to)
	if err != nil {
		return err
	}
	return rename(old, path)
}

func (f folder) Remove(name string) error {
	path, err := f.path(name)
	if err != nil {
		return err
	}
	return os.Remove(path)
}

func (f folder) Names() ([]string, error) { return f.list(false) }
func (f folder) Subs() ([]string, error)  { return f.list(true) }

func (f folder) list(folders bool) ([]string, error) {
	entries, err := os.ReadDir(string(f))
	if err != nil {
		return nil, err
	}
	var names []string
	for _, e := range entries {
		if e.IsDir() == folders && e.Name() != lockName {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

func (f folder) Sync() error { return syncFolder(string(f)) }

func (f folder) Sub(name string) (Folder, error) {
	path, err := f.path(name)
	if err != nil {
		return nil, err
	}
	if err := makeFolder(path, syncFolder); err != nil {
		return nil, err
	}
	return folder(path), nil
}

func (f folder) Lock() (unlock func() error, err error) {
	path := filepath.Join(string(f), lockName)
	// The file stays when the lock is released: removing it might remove the
	// file that another process has just locked.
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	return lockOpened(file)
}

// lockOpened locks a file, which it closes at the end or after an error.
func lockOpened(file *os.File) (unlock func() error, err error) {
	if err := lockFile(file); err != nil {
		_ = file.Close()
		return nil, &fs.PathError{Op: "lock", Path: file.Name(), Err: err}
	}
	return file.Close, nil
}

type file struct{ *os.File }

func (f *file) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

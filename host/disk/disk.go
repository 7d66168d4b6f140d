package disk

import (
	"errors"
	"io"
)

// ErrLocked means that the directory is locked, by another process or by this
// one.
var ErrLocked = errors.New("the directory is in use by another process")

// Folder is a directory. It is safe for concurrent use.
type Folder interface {
	// Create makes an empty file for reading and writing. It fails with
	// fs.ErrExist if the name is taken.
	Create(name string) (File, error)
	// Open opens a file for reading and writing. It fails with fs.ErrNotExist
	// if there is none.
	Open(name string) (File, error)
	// Rename renames a file, and replaces any file that has the new name. If
	// either file is open, it can still be read and written.
	Rename(from, to string) error
	// Remove removes a file. If it is open, it can still be read and written,
	// and its name is free at once. Remove also removes an empty subdirectory,
	// or else fails with fs.ErrNotExist.
	Remove(name string) error
	// Names returns the sorted names of the files, excluding subdirectories and
	// the lock file.
	Names() ([]string, error)
	// Sync makes earlier creations, renames and removals durable.
	Sync() error
	// Sub returns a subdirectory. If it does not exist, it is created durably.
	Sub(name string) (Folder, error)
	// Subs returns the sorted names of the subdirectories.
	Subs() ([]string, error)
	// Lock locks the directory until unlock is called or the process exits. It
	// fails with ErrLocked if the directory is already locked. It does not lock
	// subdirectories.
	Lock() (unlock func() error, err error)
}

// File is an open file. It is safe for concurrent use.
type File interface {
	io.ReaderAt
	// WriterAt can write beyond the end of the file. Any gap is filled with
	// zeros.
	io.WriterAt
	io.Closer
	// Size returns the number of bytes in the file.
	Size() (int64, error)
	// Sync makes the file's content and size durable.
	Sync() error
}

package disk

import (
	"errors"
	"os"
	"syscall"
	"unsafe"
)

// openFile opens a file that can be renamed and removed while it is open, as
// elsewhere. os.OpenFile does not allow that on Windows.
func openFile(path string, flags int) (*os.File, error) {
	name, err := syscall.UTF16PtrFromString(path)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}
	how := uint32(syscall.OPEN_EXISTING)
	if flags&os.O_EXCL != 0 {
		how = syscall.CREATE_NEW
	}
	const shared = syscall.FILE_SHARE_READ | syscall.FILE_SHARE_WRITE | syscall.FILE_SHARE_DELETE
	access := uint32(syscall.GENERIC_READ)
	if flags&os.O_RDWR != 0 {
		access |= syscall.GENERIC_WRITE
	}
	handle, err := syscall.CreateFile(name, access, shared, nil, how, syscall.FILE_ATTRIBUTE_NORMAL, 0)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}
	return os.NewFile(uintptr(handle), path), nil
}

var (
	kernel32   = syscall.NewLazyDLL("kernel32.dll")
	moveFileEx = kernel32.NewProc("MoveFileExW")
	lockFileEx = kernel32.NewProc("LockFileEx")
)

// rename returns when the new name is on the disk. os.Rename does not ask for
// that, and syncFolder cannot make up for it.
func rename(from, to string) error {
	const replaceAndWriteThrough = 0x1 | 0x8 // MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH
	old, err := syscall.UTF16PtrFromString(from)
	if err != nil {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: err}
	}
	name, err := syscall.UTF16PtrFromString(to)
	if err != nil {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: err}
	}
	if ok, _, err := moveFileEx.Call(uintptr(unsafe.Pointer(old)), uintptr(unsafe.Pointer(name)), replaceAndWriteThrough); ok == 0 {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: err}
	}
	return nil
}

// syncFolder does nothing: Windows documents no way to sync a directory. Files
// get their final names by rename, which writes through.
func syncFolder(string) error { return nil }

// lockFile locks an open file until it is closed or the process ends.
func lockFile(f *os.File) error {
	const (
		exclusiveAndAtOnce = 3                  // LOCKFILE_EXCLUSIVE_LOCK | LOCKFILE_FAIL_IMMEDIATELY
		violation          = syscall.Errno(33)  // ERROR_LOCK_VIOLATION
		pending            = syscall.Errno(997) // ERROR_IO_PENDING
	)
	var at syscall.Overlapped
	ok, _, err := lockFileEx.Call(f.Fd(), exclusiveAndAtOnce, 0, 1, 0, uintptr(unsafe.Pointer(&at)))
	switch {
	case ok != 0:
		return nil
	case errors.Is(err, violation), errors.Is(err, pending):
		return ErrLocked
	}
	return err
}

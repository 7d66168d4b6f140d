//go:build unix

package datadir

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/warnings"
)

// lockFile is the file that package disk locks.
const lockFile = "LOCK"

// OpenAsOwner is disk.OS for an offline command, which root may run on the directory of
// another user. Each new file and subdirectory is given to that user at once, so a
// command that fails midway leaves none that the node cannot open.
//
// Where the owner cannot be changed, as in a rootless container, the command continues,
// and logger gets a warning.
func OpenAsOwner(path string, logger *slog.Logger) (disk.Folder, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	folder, err := disk.OS(path)
	if err != nil {
		return nil, err
	}
	dir, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	// The lock file is from the node's first start, and is never replaced. So it shows
	// the node's user even if the directory is another's: a volume of root that a group
	// may write, or a user's directory in which the node runs as root.
	model := dir
	if lock, err := os.Lstat(filepath.Join(path, lockFile)); err == nil && lock.Mode().IsRegular() {
		model = lock
	}
	uid, gid := ownerOf(model)
	if uid == os.Geteuid() {
		return folder, nil
	}
	to := &owner{uid: uid, gid: gid, dataDir: path, logger: warnings.Logger(logger)}
	return ownedFolder{Folder: folder, owner: to, path: path, inside: dir}, nil
}

func ownerOf(info fs.FileInfo) (uid, gid int) {
	stat := info.Sys().(*syscall.Stat_t)
	return int(stat.Uid), int(stat.Gid)
}

// owner is the user of a data directory.
type owner struct {
	uid, gid int
	dataDir  string
	logger   *slog.Logger
	warned   sync.Once
}

// warnOf reports the first file that the owner has not got.
func (o *owner) warnOf(err error) {
	if err == nil {
		return
	}
	o.warned.Do(func() {
		o.logger.Warn("a new file could not be given to the user of the data directory: run chown before the node starts",
			"command", fmt.Sprintf("chown -R %d:%d %s", o.uid, o.gid, o.dataDir), "error", err)
	})
}

// ownedFolder gives what it creates to an owner.
//
// That user can replace any name in the directory by a link, at any time. So only open
// files change their owner, never paths, and only in directories that pass open.
type ownedFolder struct {
	disk.Folder
	owner *owner
	path  string
	// inside identifies the directory, or is nil if a symbolic link has led to it.
	inside fs.FileInfo
}

// open opens the directory, if it is part of the data directory or belongs to the owner.
// Otherwise a link to a directory such as /etc would get the user a file there.
func (f ownedFolder) open() (*os.Root, error) {
	root, err := os.OpenRoot(f.path)
	if err != nil {
		return nil, err
	}
	info, err := root.Stat(".")
	if err != nil {
		return nil, errors.Join(err, root.Close())
	}
	if uid, _ := ownerOf(info); uid == f.owner.uid || os.SameFile(info, f.inside) {
		return root, nil
	}
	return nil, errors.Join(fmt.Errorf("%s leads to a directory of another user", f.path), root.Close())
}

// osFile is the part of os.File that the files of disk.OS have.
type osFile interface {
	Stat() (fs.FileInfo, error)
	Chown(uid, gid int) error
}

// give changes the owner of an open file, if that is the entry of this name.
func (f ownedFolder) give(name string, file osFile) error {
	opened, err := file.Stat()
	if err != nil {
		return err
	}
	if uid, _ := ownerOf(opened); uid == f.owner.uid {
		return nil // some file systems give all files one owner
	}
	root, err := f.open()
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }() // it was only read
	entry, err := root.Lstat(name)
	if err != nil {
		return err
	}
	if !os.SameFile(entry, opened) {
		return fmt.Errorf("%s was replaced", filepath.Join(f.path, name))
	}
	return file.Chown(f.owner.uid, f.owner.gid)
}

func (f ownedFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	if err != nil {
		return nil, err
	}
	f.owner.warnOf(f.give(name, file.(osFile)))
	return file, nil
}

// Open refuses a link to another user's file, which root would otherwise read or change
// on the owner's behalf.
func (f ownedFolder) Open(name string) (disk.File, error) {
	file, err := f.Folder.Open(name)
	if err != nil {
		return nil, err
	}
	opened, err := file.(osFile).Stat()
	if err == nil {
		err = f.checkLink(name, opened)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// checkLink fails unless the target of a name is the entry itself, or belongs to the owner.
// target is nil if there is none.
func (f ownedFolder) checkLink(name string, target fs.FileInfo) error {
	path := filepath.Join(f.path, name)
	if target != nil {
		if uid, _ := ownerOf(target); uid == f.owner.uid {
			return nil
		}
		if entry, err := os.Lstat(path); err == nil && os.SameFile(entry, target) {
			return nil
		}
	}
	return fmt.Errorf("%s is a link that leads to no file of user %d: run the command as that user", path, f.owner.uid)
}

func (f ownedFolder) Sub(name string) (disk.Folder, error) {
	folder, err := f.Folder.Sub(name)
	if err != nil {
		return nil, err
	}
	inside, err := f.adoptSub(name)
	f.owner.warnOf(err)
	return ownedFolder{Folder: folder, owner: f.owner, path: filepath.Join(f.path, name), inside: inside}, nil
}

// adoptSub returns ownedFolder.inside for a subdirectory, and gives it to the owner if it
// is empty. It is then new, or a killed command has just had time to create it.
func (f ownedFolder) adoptSub(name string) (fs.FileInfo, error) {
	root, err := f.open()
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }() // it was only read
	entry, err := root.Lstat(name)
	if err != nil || !entry.IsDir() {
		return nil, err
	}
	dir, err := root.OpenFile(name, os.O_RDONLY|syscall.O_DIRECTORY, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = dir.Close() }() // it was only read
	if _, err := dir.Readdirnames(1); !errors.Is(err, io.EOF) {
		return entry, err
	}
	return entry, f.give(name, dir)
}

// locker is the part of the folders of disk.OS that locks an open file.
type locker interface {
	LockOpened(private.Key, *os.File) (unlock func() error, err error)
}

// Lock locks the very file that it has checked. The embedded Lock would open the name
// again, and create the target of a link that has replaced it meanwhile.
func (f ownedFolder) Lock() (unlock func() error, err error) {
	file, err := f.openLock()
	if err != nil {
		return nil, err
	}
	return f.Folder.(locker).LockOpened(private.Key{}, file)
}

// openLock creates or opens the lock file. It creates nothing through a link.
func (f ownedFolder) openLock() (*os.File, error) {
	path := filepath.Join(f.path, lockFile)
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600) // O_EXCL follows no link
	if err == nil {
		f.owner.warnOf(f.give(lockFile, file))
		return file, nil
	}
	if !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	file, err = os.OpenFile(path, os.O_RDWR|syscall.O_NOFOLLOW, 0)
	if errors.Is(err, syscall.ELOOP) || errors.Is(err, syscall.EMLINK) { // the latter on FreeBSD
		return f.openLinkedLock(path)
	}
	return file, err
}

// openLinkedLock opens a lock file that the owner keeps elsewhere.
func (f ownedFolder) openLinkedLock(path string) (*os.File, error) {
	// Opening another user's device could have an effect. Only the second check is free of races.
	target, _ := os.Stat(path) // nil after an error
	if err := f.checkLink(lockFile, target); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	opened, err := file.Stat()
	if err == nil {
		err = f.checkLink(lockFile, opened)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
)

const (
	// replacedSuffix marks a file that Rename is replacing. As long as no file has
	// its original name, it counts as that file. So a crash leaves the old file or
	// the new one.
	replacedSuffix = ".tenet-replaced"
	// removedSuffix marks a file that has been removed, but may still be open.
	removedSuffix = ".tenet-removed"
)

// naming hides the steps of a rename from the rest of the process. It is global
// because several Folders may refer to one directory.
var naming struct {
	sync.Mutex
	removals uint64 // makes the names of removed files unique
}

// asideFolder makes Rename and Remove work on open files on Windows, by first
// renaming the file aside. Windows can rename an open file, but MoveFileEx does
// not replace one. Some versions and file systems also keep the name of a removed
// file in use until it is closed.
//
// The underlying Rename must be durable when it returns.
type asideFolder struct{ Folder }

func newAsideFolder(f Folder) Folder {
	// A crash may have left removed files. After an error they only take space,
	// until the directory is opened again.
	names, _ := f.Names()
	for _, name := range names {
		if strings.HasSuffix(name, removedSuffix) {
			_ = f.Remove(name)
		}
	}
	return asideFolder{f}
}

func (f asideFolder) Sub(name string) (Folder, error) {
	sub, err := f.Folder.Sub(name)
	if err != nil {
		return nil, err
	}
	return newAsideFolder(sub), nil
}

// Open does not call settle, because the caller may be a mere reader, while
// another process is in the middle of Rename.
func (f asideFolder) Open(name string) (File, error) {
	naming.Lock()
	defer naming.Unlock()
	file, err := f.Folder.Open(name)
	if !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	replaced, replacedErr := f.Folder.Open(name + replacedSuffix)
	if errors.Is(replacedErr, fs.ErrNotExist) {
		return nil, err // it has the name that the caller knows
	}
	return replaced, replacedErr
}

func (f asideFolder) Names() ([]string, error) {
	naming.Lock()
	defer naming.Unlock()
	stored, err := f.Folder.Names()
	var names []string
	for _, name := range stored {
		if !strings.HasSuffix(name, removedSuffix) {
			names = append(names, strings.TrimSuffix(name, replacedSuffix))
		}
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

func (f asideFolder) Create(name string) (File, error) {
	naming.Lock()
	defer naming.Unlock()
	if err := f.settle(name); err != nil {
		return nil, err
	}
	return f.Folder.Create(name)
}

func (f asideFolder) Rename(from, to string) error {
	naming.Lock()
	defer naming.Unlock()
	if err := errors.Join(f.settle(from), f.settle(to)); err != nil {
		return err
	}
	err := f.Folder.Rename(from, to)
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	if isFile, _ := f.hasFile(to); !isFile {
		return err // the cause is not an open target
	}
	if err := f.Folder.Rename(to, to+replacedSuffix); err != nil {
		return err
	}
	err = f.Folder.Rename(from, to)
	return errors.Join(err, f.settle(to))
}

func (f asideFolder) Remove(name string) error {
	naming.Lock()
	defer naming.Unlock()
	if err := f.settle(name); err != nil {
		return err
	}
	if isFile, _ := f.hasFile(name); !isFile {
		// A directory must not be renamed, since it may not be empty.
		return f.Folder.Remove(name)
	}
	return f.discard(name)
}

// settle ends a replacement of the named file, also one that a crash has
// interrupted. If the new file has the name, it discards the old one. Otherwise
// the old one gets its name back.
func (f asideFolder) settle(name string) error {
	replaced := name + replacedSuffix
	unfinished, err := f.hasFile(replaced)
	if err != nil || !unfinished {
		return err
	}
	hasNew, err := f.hasFile(name)
	if err != nil {
		return err
	}
	if hasNew {
		return f.discard(replaced)
	}
	return f.Folder.Rename(replaced, name)
}

// discard removes a file, and frees its name at once.
func (f asideFolder) discard(name string) error {
	naming.removals++
	removed := fmt.Sprintf("%s.%d%s", name, naming.removals, removedSuffix)
	if err := f.Folder.Rename(name, removed); err != nil {
		return err
	}
	_ = f.Folder.Remove(removed) // otherwise newAsideFolder removes it
	return nil
}

// hasFile reports whether the underlying directory has a file with exactly this
// name. For a subdirectory it returns false, possibly with an error.
func (f asideFolder) hasFile(name string) (bool, error) {
	file, err := f.Folder.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, file.Close()
}

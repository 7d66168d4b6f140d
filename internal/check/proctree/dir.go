package proctree

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
)

// nobody is the ID of the unprivileged user and of its group.
const nobody = 65534

// Dir is a temporary directory that is removed even if the program is killed.
type Dir struct {
	Path string
	// Nobody is true if the directory belongs to the user nobody.
	Nobody bool

	// The remover waits until the program and its supervisors have closed inUse.
	remover *exec.Cmd
	inUse   *os.File
}

// TempDir creates a directory. If unprivileged is set and the caller is root, as
// whom some servers refuse to run, it belongs to the user nobody.
func TempDir(prefix string, unprivileged bool) (*Dir, error) {
	if err := Supported(); err != nil {
		return nil, err
	}
	d := &Dir{Nobody: unprivileged && os.Geteuid() == 0}
	parent := os.TempDir()
	if d.Nobody {
		parent = "/tmp" // root's TMPDIR may be private
	}
	released, inUse, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer released.Close() //nolint:errcheck // the remover has its own copy
	if d.Path, err = os.MkdirTemp(parent, prefix); err != nil {
		return nil, errors.Join(err, inUse.Close())
	}
	d.inUse, d.remover = inUse, exec.Command("/bin/sh", "-c", `read line; exec /bin/rm -rf -- "$0"`, d.Path)
	d.remover.Stdin, d.remover.SysProcAttr = released, ownGroup()
	if err := d.remover.Start(); err != nil {
		return nil, errors.Join(err, inUse.Close(), os.Remove(d.Path))
	}
	if err := d.Chown(d.Path); err != nil {
		return nil, errors.Join(err, d.Remove())
	}
	return d, nil
}

// Chown gives a file to the owner of the directory.
func (d *Dir) Chown(path string) error {
	if !d.Nobody {
		return nil
	}
	return os.Chown(path, nobody, nobody)
}

// Remove waits for the commands that run in the directory, and removes it.
func (d *Dir) Remove() error {
	if err := errors.Join(d.inUse.Close(), d.remover.Wait()); err != nil {
		return fmt.Errorf("remove %s: %w", d.Path, err)
	}
	return nil
}

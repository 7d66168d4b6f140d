package catalog

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/metafile"
)

// Destroy records that a group is destroyed, and erases its data. The caller keeps the
// group from starting, even after an error, because the file may have been written.
// Concurrent calls share a write.
func (c *Catalog) Destroy(group uint64) error {
	// The group is queued before the wait, so that the next writer includes it.
	c.enqueue(group)
	c.rt.Lock(&c.writing)
	defer c.writing.Unlock()

	if c.Destroyed(group) {
		if err := c.config.Err(); err != nil {
			return err // the data directory may be unlocked
		}
		return c.erase(group)
	}
	// A write that failed may have taken this group from the queue.
	groups := append(c.takeQueued(), group)
	if err := c.update(func(f *File) { f.destroy(groups) }); err != nil {
		return err
	}
	return c.erase(group)
}

func (c *Catalog) enqueue(group uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.Destroyed(group) {
		c.queued = append(c.queued, group)
	}
}

func (c *Catalog) takeQueued() []uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	groups := c.queued
	c.queued = nil
	return groups
}

// Sweep completes the calls of Destroy that a crash has interrupted.
func (c *Catalog) Sweep() error {
	if !c.InUse() {
		return nil
	}
	groups, err := c.groupsWithData()
	for _, group := range groups {
		if c.Destroyed(group) {
			err = errors.Join(err, c.erase(group))
		}
	}
	return err
}

// erase removes what a destroyed group has left.
func (c *Catalog) erase(group uint64) error {
	err := c.config.Release(group)
	if err == nil {
		// The directory goes last, since Sweep looks for it.
		err = removeDir(c.config.Dir, layout.BlobsDir(group))
	}
	if err != nil {
		return fmt.Errorf("host: group %d is destroyed, but some of its files remain until the next start: %w",
			group, err)
	}
	return nil
}

// removeDir removes a directory that has only files.
func removeDir(parent disk.Folder, name string) error {
	dir, err := parent.Sub(name)
	if err != nil {
		return err
	}
	files, err := dir.Names()
	for _, file := range files {
		err = errors.Join(err, metafile.RemovePlain(dir, file))
	}
	err = errors.Join(err, dir.Sync())
	if err != nil {
		return err
	}
	err = parent.Remove(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // a Folder that cannot remove directories keeps the empty one
	}
	return err
}

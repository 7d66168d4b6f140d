// Package markers keeps the files that mark a group's data as incomplete, quarantined
// or discarded.
package markers

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
)

// Group gives access to the markers of one group.
type Group struct {
	Dir disk.Folder // the data directory
	ID  uint64
}

// SetIncomplete durably sets or removes the marker for incomplete data.
func (g Group) SetIncomplete(incomplete bool) error {
	name := layout.IncompleteFile(g.ID)
	if incomplete {
		return metafile.WriteJSON(g.Dir, name, "the application's database is being replaced")
	}
	return errors.Join(metafile.Remove(g.Dir, name), metafile.SyncDirectory(g.Dir))
}

// Incomplete returns what SetIncomplete has recorded. A marker that exists counts, even if
// it is corrupt or cannot be read.
func (g Group) Incomplete() (bool, error) {
	name := layout.IncompleteFile(g.ID)
	_, err := layout.Read(g.Dir, name)
	if !errors.Is(err, metafile.ErrUnreadable) {
		return !errors.Is(err, fs.ErrNotExist), nil
	}
	// Without a free descriptor, the open of a missing file fails in that way too.
	names, err := g.Dir.Names()
	if err != nil {
		return false, fmt.Errorf("host: look for the file %s: %w", name, fileerr.Explain(err))
	}
	return slices.Contains(names, name) || slices.Contains(names, name+metafile.CopySuffix), nil
}

// Quarantine durably records why the group's data must not be used again.
func (g Group) Quarantine(reason string) error {
	if err := metafile.WritePlain(g.Dir, layout.QuarantineFile(g.ID), []byte(reason)); err != nil {
		return err
	}
	return g.Dir.Sync()
}

// Quarantined returns the reason that Quarantine has recorded and the name of its
// file, or "".
func (g Group) Quarantined() (string, error) {
	name := layout.QuarantineFile(g.ID)
	reason, err := metafile.ReadPlain(g.Dir, name)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("host: the file %s: %w", name, fileerr.Explain(err))
	}
	return fmt.Sprintf("the file %s reports: %s", name, reason), nil
}

// EndQuarantine moves the reason of a quarantine, if there is one, to Discarded.
func (g Group) EndQuarantine(rt *sched.Scheduler) error {
	name := layout.QuarantineFile(g.ID)
	reason, err := metafile.ReadPlain(g.Dir, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	// The random text distinguishes two quarantines, even if the file is corrupt.
	discarded := fmt.Appendf(nil, "%s (%s)", reason, rt.Text())
	if err := metafile.WritePlain(g.Dir, layout.DiscardedFile(g.ID), discarded); err != nil {
		return err
	}
	// The new marker is durable first, so that no crash leaves the group with neither.
	if err := g.Dir.Sync(); err != nil {
		return err
	}
	return metafile.RemovePlain(g.Dir, name)
}

// Discarded returns the reason of the last quarantine that has ended, or "".
func (g Group) Discarded() (string, error) {
	reason, err := metafile.ReadPlain(g.Dir, layout.DiscardedFile(g.ID))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(reason), fileerr.Explain(err)
}

// RemoveAll removes the group's markers. It does not sync the directory.
func (g Group) RemoveAll() error {
	return errors.Join(
		metafile.RemovePlain(g.Dir, layout.QuarantineFile(g.ID)),
		metafile.RemovePlain(g.Dir, layout.DiscardedFile(g.ID)),
		metafile.Remove(g.Dir, layout.IncompleteFile(g.ID)),
	)
}

package host

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/tenet-go/tenet/internal/metafile"
)

// incompleteFile exists while a group's data outside the data directory is being
// replaced.
const incompleteFile = "INCOMPLETE-%d"

// SetIncomplete durably records whether the data that a group keeps elsewhere,
// such as in a database, must be replaced before it is used. The record is not
// in the log, so Repair keeps it.
func (h *Host) SetIncomplete(group uint64, incomplete bool) error {
	name := fmt.Sprintf(incompleteFile, group)
	if incomplete {
		return metafile.WriteJSON(h.folder, name, "the application's database is being replaced")
	}
	return errors.Join(metafile.Remove(h.folder, name), h.folder.Sync())
}

// Incomplete returns what SetIncomplete has recorded. An unreadable record counts
// as true.
func (h *Host) Incomplete(group uint64) bool {
	_, err := readMetadata(h.folder, fmt.Sprintf(incompleteFile, group))
	return !errors.Is(err, fs.ErrNotExist)
}

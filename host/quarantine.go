package host

import (
	"errors"
	"fmt"
	"io/fs"
)

// quarantineFile holds the reason why a group's data must not be used.
const quarantineFile = "QUARANTINE-%d"

// Quarantine durably records why a group's data must not be used again. The
// host does not enforce that: a service checks Quarantined before it starts the
// group. Repair removes the record.
func (h *Host) Quarantine(group uint64, reason string) error {
	if err := replaceFile(h.folder, fmt.Sprintf(quarantineFile, group), []byte(reason)); err != nil {
		return err
	}
	return h.folder.Sync()
}

// Quarantined returns the reason that Quarantine has recorded and the name of
// its file, or "".
func (h *Host) Quarantined(group uint64) (string, error) {
	name := fmt.Sprintf(quarantineFile, group)
	switch reason, err := readFile(h.folder, name); {
	case errors.Is(err, fs.ErrNotExist):
		return "", nil
	case err != nil:
		return "", fmt.Errorf("host: the file %s: %w", name, err)
	default:
		return fmt.Sprintf("the file %s reports: %s", name, reason), nil
	}
}

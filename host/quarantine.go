package host

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/tenet-go/tenet/internal/metafile"
)

// quarantineFile holds the reason why a group's data must not be used.
const quarantineFile = "QUARANTINE-%d"

// discardedFile has the reason of the last quarantine that Repair has ended.
const discardedFile = "DISCARDED-%d"

// Quarantine durably records why a group's data must not be used again. The
// host does not enforce that: a service checks Quarantined before it starts the
// group. Repair removes the record.
func (h *Host) Quarantine(group uint64, reason string) error {
	if err := metafile.WritePlain(h.folder, fmt.Sprintf(quarantineFile, group), []byte(reason)); err != nil {
		return err
	}
	return h.folder.Sync()
}

// Quarantined returns the reason that Quarantine has recorded and the name of
// its file, or "".
func (h *Host) Quarantined(group uint64) (string, error) {
	name := fmt.Sprintf(quarantineFile, group)
	switch reason, err := metafile.ReadPlain(h.folder, name); {
	case errors.Is(err, fs.ErrNotExist):
		return "", nil
	case err != nil:
		return "", fmt.Errorf("host: the file %s: %w", name, err)
	default:
		return fmt.Sprintf("the file %s reports: %s", name, reason), nil
	}
}

// Discarded returns the reason of the last quarantine that Repair has ended, or
// "". Data that the group kept elsewhere before that must not be used either.
func (h *Host) Discarded(group uint64) (string, error) {
	reason, err := metafile.ReadPlain(h.folder, fmt.Sprintf(discardedFile, group))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(reason), err
}

// endQuarantine is the part of Repair that moves the record of a quarantine.
func (h *Host) endQuarantine(group uint64) error {
	name := fmt.Sprintf(quarantineFile, group)
	reason, err := metafile.ReadPlain(h.folder, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	// The random text tells two quarantines apart, even if the file is corrupt.
	if err := metafile.WritePlain(h.folder, fmt.Sprintf(discardedFile, group), fmt.Appendf(nil, "%s (%s)", reason, h.rt.Text())); err != nil {
		return err
	}
	if err := h.folder.Sync(); err != nil {
		return err
	}
	return metafile.RemovePlain(h.folder, name)
}

package roster

import (
	"errors"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
)

// Forget removes the record of a named node, if the data directory has one. The node may
// then start under any name. The caller must hold the lock of the data directory.
func Forget(folder disk.Folder) error {
	subs, err := folder.Subs()
	if err != nil || !slices.Contains(subs, recordFolder) {
		return err
	}
	sub, err := folder.Sub(recordFolder)
	if err != nil {
		return err
	}
	return errors.Join(metafile.Remove(sub, recordFile), sub.Sync())
}

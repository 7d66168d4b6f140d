package replay

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
)

// takeConsent reports whether the operator has accepted that this start replays the log
// with other results. It removes the consent, which must not cover a later build.
func takeConsent(dir disk.Folder) (bool, error) {
	_, err := metafile.ReadPlain(dir, datadir.AcceptedFile)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err == nil {
		err = metafile.RemovePlain(dir, datadir.AcceptedFile)
	}
	if err == nil {
		err = dir.Sync()
	}
	if err != nil {
		return false, fmt.Errorf("use the file %s: %w", datadir.AcceptedFile, fileerr.Explain(err))
	}
	return true, nil
}

// accepts reports whether the operator has accepted another result at an index.
func (j *Journal) accepts(index uint64) bool { return index <= j.acceptedUntil }

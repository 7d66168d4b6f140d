package datadir

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
)

// View is the data directory of a stopped node, for a command that only looks. The
// command may recover the log as a start would, but all changes stay in memory.
type View struct {
	*Overlay
	unlock func() error
}

// Look returns a View of folder or, if that is nil, of the directory at path. It needs
// no permission to write there. It fails with disk.ErrLocked while the node runs, and
// keeps the node from starting until Close.
func Look(path string, folder disk.Folder) (_ *View, err error) {
	if folder == nil {
		folder, err = disk.ReadOnly(path)
		if err != nil {
			return nil, fileerr.Explain(err)
		}
	}
	unlock, err := folder.Lock()
	if errors.Is(err, disk.ErrLocked) {
		return nil, fmt.Errorf("%w: stop the node first", err)
	}
	if err != nil {
		return nil, fileerr.Explain(err)
	}
	overlay, err := NewOverlay(folder)
	if err != nil {
		return nil, errors.Join(fileerr.Explain(err), unlock())
	}
	return &View{overlay, unlock}, nil
}

// Close closes the files, and unlocks the directory.
func (v *View) Close() error {
	v.Overlay.Close()
	return v.unlock()
}

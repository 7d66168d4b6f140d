package roster

import (
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
)

// Holds are the reasons for which a named node's record keeps it from serving.
type Holds struct {
	// Overtaken means that the data directory is an old copy of a former only voter.
	Overtaken bool
}

// ReadHolds reads the record of a named node, if the data directory has one. The error
// matches metafile.ErrCorrupt if the record and its copy are both corrupt.
func ReadHolds(folder disk.Folder) (Holds, error) {
	// Sub would create the directory, so look for it first.
	subs, err := folder.Subs()
	if err != nil || !slices.Contains(subs, recordFolder) {
		return Holds{}, err
	}
	sub, err := folder.Sub(recordFolder)
	if err != nil {
		return Holds{}, err
	}
	var stored record
	if err := metafile.ReadJSON(sub, recordFile, &stored); err != nil {
		return Holds{}, err
	}
	return Holds{Overtaken: stored.Overtaken}, nil
}

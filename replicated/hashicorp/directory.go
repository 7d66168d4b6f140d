package hashicorp

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
)

// checkUnused fails if a directory without an identity has files of another
// program. The host refuses those too, but only once the server starts a node.
func checkUnused(folder disk.Folder) error {
	files, err := folder.Names()
	if err != nil {
		return err
	}
	if slices.Contains(files, datadir.ErasedFile) {
		return nil // the application's files have outlived a removed node
	}
	own, err := datadir.Files(folder)
	if err != nil {
		return err
	}
	for _, file := range files {
		if !slices.Contains(own, file) {
			return fmt.Errorf("hashicorp: the data directory has %s but no file IDENTITY: set Node.Dir to a new directory, "+
				"and move the data of hashicorp/raft there with Import and Restore", file)
		}
	}
	return nil
}

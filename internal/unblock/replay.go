package unblock

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
)

// checkReplay finds the records of results. They are not deleted, because they also show
// which commands were refused, and must stay without effect. The next start corrects them.
//
// It covers all groups. The first that differs stops the others, whose replay may differ too.
func checkReplay(_ context.Context, c Config) (removal, error) {
	groups, err := datadir.Groups(c.Folder)
	if err != nil {
		return removal{}, err
	}
	var dirs []disk.Folder
	for _, group := range groups {
		dir, err := c.Folder.Sub(fmt.Sprint("blobs-", group))
		if err != nil {
			return removal{}, err
		}
		dirs = append(dirs, dir)
	}
	if len(dirs) == 0 {
		return removal{}, errors.New("the node has no log to replay")
	}
	remove := func() (err error) {
		for _, dir := range dirs {
			err = errors.Join(err, metafile.WritePlain(dir, datadir.AcceptedFile, nil), dir.Sync())
		}
		return err
	}
	return removal{
		what: "the record of each result that the next start computes differently, " +
			"and each command without a record that it cannot decode",
		risk: "The state may then contradict what callers were told: a command that has failed may take effect, or the reverse.\n" +
			"All nodes must run builds with the same results.",
		remove: remove,
	}, nil
}

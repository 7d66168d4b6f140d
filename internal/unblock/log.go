package unblock

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
)

// checkLog lets the next start truncate the log, which only the host can read.
func checkLog(_ context.Context, c Config) (removal, error) {
	log, err := existingSub(c.Folder, "log")
	if err != nil {
		return removal{}, err
	}
	if log == nil {
		return removal{}, errors.New("the directory has no log")
	}
	if !datadir.MetNoPeer(c.Folder) {
		return removal{}, errors.New(`the node has had peers, which may rely on its log: run "tenet node repair" instead`)
	}
	return removal{
		what: "the corrupt end of the log, at the next start",
		risk: "The latest acknowledged writes are then lost, and their revisions and fencing tokens may be issued again.\n" +
			"A restore from a backup issues no number twice.",
		remove: func() error { return metafile.WritePlain(c.Folder, datadir.LossFile, nil) },
	}, nil
}

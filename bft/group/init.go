package group

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/fileerr"
)

// Other services ask their members whether they are empty. Here, no member is trusted, and
// each may have an operator of its own. So each operator prepares one directory.

// initMark is a subdirectory that lets one start use an empty data directory.
const initMark = "initialized"

// ErrNoCluster means that a node has not started, because its data directory is empty.
var ErrNoCluster = host.ErrNoCluster

// Init prepares the data directory of a node of a new cluster, for its first [Start]. It uses
// only c.Dir or c.Folder. If the directory has a node's data, it changes nothing, and reports that.
//
// Call it once, and never in start-up code: nodes whose volumes are not mounted would then
// serve an empty state. The cluster needs new keys, because the signatures of an earlier
// one would be valid in it. A cluster on loopback needs no Init.
func Init(c Config) (existed bool, _ error) {
	folder := c.Folder
	if folder == nil {
		var err error
		if folder, err = disk.OS(c.Dir); err != nil {
			return false, fmt.Errorf("bft: %w", fileerr.Explain(err))
		}
	}
	_, err := host.ReadIdentity(folder)
	if err == nil {
		return true, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("bft: %w", err)
	}
	if _, err = folder.Sub(initMark); err == nil {
		err = folder.Sync()
	}
	if err != nil {
		return false, fmt.Errorf("bft: %w", fileerr.Explain(err))
	}
	return false, nil
}

// checkInit returns an error if the data directory is empty, and Init has not prepared it.
func (n *Node) checkInit(c *Config) error {
	if creation.IsLocal(c.Network, append(slices.Clone(n.addresses), c.Listen)...) {
		return nil
	}
	folder, err := c.existingFolder()
	if err == nil {
		_, err = host.ReadIdentity(folder)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil // the host reports any other error, with its remedy
	}
	if folder != nil && hasInitMark(folder) {
		return nil
	}
	return emptyError{c.Dir}
}

// dropInitMark is called once the host has stored its identity. If it fails, the next start repeats it.
func (c *Config) dropInitMark() {
	if folder, err := c.existingFolder(); err == nil && hasInitMark(folder) {
		_ = folder.Remove(initMark)
	}
}

func hasInitMark(folder disk.Folder) bool {
	subs, err := folder.Subs()
	return err == nil && slices.Contains(subs, initMark)
}

// existingFolder creates no directory, which could hide a mount point's absence.
func (c *Config) existingFolder() (disk.Folder, error) {
	if c.Folder != nil {
		return c.Folder, nil
	}
	if _, err := os.Stat(c.Dir); err != nil {
		return nil, err
	}
	return disk.OS(c.Dir)
}

type emptyError struct{ dir string }

func (e emptyError) Error() string {
	return fmt.Sprintf("bft: the data directory %[1]s is empty. Is its volume mounted? If not, mount it first. "+
		"If its disk is lost, leave the node stopped: it could sign twice. "+
		`For a new cluster with new keys, run "tenet bft init %[1]s" once`, e.dir)
}

func (emptyError) Unwrap() error { return ErrNoCluster }

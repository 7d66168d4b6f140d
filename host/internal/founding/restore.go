package founding

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
)

// BeginRestore gives a directory an identity that is marked as unfinished. The directory
// must be empty, or be unfinished already.
func BeginRestore(rt *sched.Scheduler, dir disk.Folder, c node.Config, origin string) (identity.Identity, error) {
	if err := clearForRestore(dir); err != nil {
		return identity.Identity{}, err
	}
	id := newIdentity(rt, c)
	id.Origin = origin
	id.Restored = true
	id.Unfinished = true
	id.Final = true // the backup may have any form
	if err := identity.Write(dir, id); err != nil {
		return id, err
	}
	if c.PeersAreHints {
		// The node may start without the hints.
		if err := metafile.WriteJSON(dir, layout.AddressesFile, c.Peers); err != nil {
			return id, err
		}
	}
	return id, settings.Write(dir, settings.File{Host: c.Fixed})
}

// clearForRestore removes what an empty node or an unfinished restore has left. It
// fails if the directory has anything else.
func clearForRestore(dir disk.Folder) error {
	before, err := identity.Read(dir)
	if errors.Is(err, fs.ErrNotExist) {
		if err := layout.CheckEmpty(dir, false); err != nil {
			return err
		}
		return datadir.ForgetRivals(dir)
	}
	if err != nil {
		return err
	}
	if !before.Unfinished && !before.Empty {
		return fmt.Errorf("host: the data directory already holds node %d of cluster %q, "+
			"expected an empty directory", before.Node, before.Cluster)
	}
	return errors.Join(clearLog(dir), metafile.Remove(dir, layout.CatalogFile), forgetPeers(dir))
}

// clearLog removes the log of an unfinished restore. Blobs that the next log does not
// name are removed when its groups are opened.
func clearLog(dir disk.Folder) error {
	log, err := dir.Sub(layout.LogDir)
	if err != nil {
		return err
	}
	names, err := log.Names()
	for _, name := range names {
		err = errors.Join(err, log.Remove(name))
	}
	err = errors.Join(err, log.Sync())
	if err != nil {
		return fmt.Errorf("host: remove the files of an unfinished restore: %w", err)
	}
	return nil
}

// MoveToNewCluster makes a directory part of a recovered cluster, whose members are those
// of the configuration. id is the directory's current identity.
func MoveToNewCluster(rt *sched.Scheduler, dir disk.Folder, c node.Config, id identity.Identity) error {
	id.Origin = datadir.RecoveredOrigin(id.Origin, datadir.After(rt.Text(), id.ClusterID))
	id.ClusterID = ""
	id.Nodes = c.Nodes()
	id.Repaired = false
	id.Restored = true
	return errors.Join(forgetPeers(dir), identity.Write(dir, id))
}

// removeMetadata removes all metadata files but the identity.
func removeMetadata(dir disk.Folder) error {
	names, err := dir.Names()
	if err != nil {
		return err
	}
	for _, name := range layout.MetadataFiles() {
		exists := slices.ContainsFunc(names, func(file string) bool { return metafile.Name(file) == name })
		if exists && name != layout.IdentityFile {
			err = errors.Join(err, metafile.Remove(dir, name))
		}
	}
	return errors.Join(err, dir.Sync())
}

// forgetPeers removes all that a directory has stored about the nodes of its cluster.
func forgetPeers(dir disk.Folder) error {
	for _, name := range []string{layout.PeersFile, layout.AddressesFile, layout.HistoryFile} {
		if err := metafile.Remove(dir, name); err != nil {
			return err
		}
	}
	return errors.Join(datadir.ForgetRivals(dir), dir.Sync())
}

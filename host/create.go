package host

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
)

// Create builds a node's data directory from a backup. The directory must be
// empty. fill writes the groups, using a host without connections.
//
// No node can start in the directory until all data is durable. If Create
// fails, it can be called again on the same directory.
func Create(c Config, origin string, fill func(*Host) error) error {
	if err := c.complete(); err != nil {
		return err
	}
	if err := c.checkPeers(); err != nil {
		return fmt.Errorf("host: configuration: %w", err)
	}
	begin := func(folder disk.Folder, _ *Config) (Identity, error) { return beginIdentity(folder, &c, origin) }
	return build(c, begin, func(h *Host) error {
		h.beginHistory()
		return fill(h)
	})
}

// build lets begin mark a directory as unfinished and fill write its log, and
// removes the mark when that is durable.
func build(c Config, begin func(disk.Folder, *Config) (Identity, error), fill func(*Host) error) error {
	folder, err := c.folder()
	if err != nil {
		return err
	}
	offline := c
	offline.Offline, offline.Folder = true, folder
	h, err := open(offline, begin)
	if err != nil {
		return err
	}
	if err = fill(h); err == nil {
		err = h.log.Close() // which waits for the disk
	}
	if err == nil {
		h.identity.Unfinished, h.identity.cataloged = false, h.cataloged
		err = writeIdentity(folder, h.identity)
	}
	if err != nil {
		_ = h.Close() // it may return the same error again
		return err
	}
	return h.Close()
}

// beginIdentity gives a directory an identity that is marked as unfinished.
func beginIdentity(folder disk.Folder, c *Config, origin string) (Identity, error) {
	before, err := ReadIdentity(folder)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err = checkEmpty(folder, false); err == nil {
			err = datadir.ForgetRivals(folder)
		}
	case err == nil && !before.Unfinished:
		err = fmt.Errorf("host: the data directory already holds node %d of cluster %q, expected an empty directory", before.Node, before.Cluster)
	case err == nil:
		err = errors.Join(clearLog(folder), metafile.Remove(folder, catalogFile), forgetPeers(folder))
	}
	if err != nil {
		return Identity{}, err
	}
	id := newIdentity(c)
	id.Restored = true
	id.Origin, id.Unfinished = origin, true
	if err := writeIdentity(folder, id); err != nil {
		return id, err
	}
	if c.PeersAreHints { // the node may start without them
		if err := metafile.WriteJSON(folder, addressesFile, c.Peers); err != nil {
			return id, err
		}
	}
	_, stored := c.shared()
	return id, writeSettings(folder, storedSettings{Host: stored})
}

// clearLog removes the log that Create has left unfinished. Blobs that the next
// log does not name are removed when its groups are opened.
func clearLog(folder disk.Folder) error {
	log, err := folder.Sub("log")
	if err != nil {
		return err
	}
	names, err := log.Names()
	for _, name := range names {
		err = errors.Join(err, log.Remove(name))
	}
	if err = errors.Join(err, log.Sync()); err != nil {
		return fmt.Errorf("host: remove the files of an unfinished restore: %w", err)
	}
	return nil
}

// Adopt moves the data directory of a stopped node to a new cluster, whose
// members are given by c. Nodes of the old cluster stop with ErrTwoClusters if
// they meet it while it has a quorum.
func Adopt(c Config) error {
	if err := c.complete(); err != nil {
		return err
	}
	offline := c
	offline.Offline = true
	h, err := Open(offline) // no other process uses it
	if err != nil {
		return err
	}
	id := h.identity
	if id.Cluster != c.Cluster || id.Node != c.ID {
		err = otherNode(id, &c)
	} else {
		id.Origin = datadir.RecoveredOrigin(id.Origin, h.rt.Text())
		id.Nodes, id.Repaired = c.nodes(), false
		id.Restored = true
		err = errors.Join(forgetPeers(h.folder), writeIdentity(h.folder, id))
		h.beginHistory()
	}
	return errors.Join(err, h.Close())
}

package roster

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// The record is in a subdirectory, so that the host still counts the data
// directory as empty.
const recordFolder, recordFile = "roster", "NODE"

// record is what a named node stores.
type record struct {
	Name string `json:"name"`
	// ID is stored before any other node learns it. Otherwise a crash could cost
	// a new cluster the majority of its initial members.
	ID machine.NodeID `json:"id"`
	// Cluster is stored before the node first votes.
	Cluster cluster `json:"cluster,omitzero"`
	// Erasing means that the node was removed, and some of its files may be gone.
	Erasing bool `json:"erasing,omitempty"`
	registry
}

// load reads the record, and makes it agree with the host's identity.
func (r *Roster) load() (err error) {
	if r.folder, err = r.config.Folder.Sub(recordFolder); err != nil {
		return err
	}
	// The last process may have ended between a rename and its sync.
	if err := errors.Join(r.config.Folder.Sync(), r.folder.Sync()); err != nil {
		return err
	}
	if err := metafile.ReadJSON(r.folder, recordFile, &r.stored); err != nil {
		return fmt.Errorf("%w: delete the subdirectory %s, and the node will learn its content again", err, recordFolder)
	}
	id, err := host.ReadIdentity(r.config.Folder)
	switch own, old := (cluster{id.Origin, id.Nodes}), r.stored; {
	case errors.Is(err, fs.ErrNotExist) && old.Erasing:
		return r.renew()
	case errors.Is(err, fs.ErrNotExist) && (old.Name != r.config.Name || old.Cluster.exists()):
		return r.store(record{Name: r.config.Name, ID: r.newID()}) // the old ID may have voted
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case id.Cluster != r.config.Cluster:
		return fmt.Errorf("%w: it belongs to the cluster %q, expected %q", host.ErrIdentity, id.Cluster, r.config.Cluster)
	case old.ID == id.Node && old.Name == r.config.Name && !old.Cluster.exists(): // it has ended before Opened
		old.Cluster = own
		return r.store(old)
	case old.ID != id.Node || !old.Cluster.equal(own): // it had no name, or was restored
		return r.store(record{Name: r.config.Name, ID: id.Node, Cluster: own})
	case old.Name != r.config.Name:
		return fmt.Errorf("%w: it belongs to the node %q, expected %q", host.ErrIdentity, old.Name, r.config.Name)
	case old.Erasing:
		return r.renew()
	}
	return nil
}

// newID draws a node ID of nine digits. If the cluster has used it, the host
// refuses to join.
func (r *Roster) newID() machine.NodeID {
	return machine.NodeID(minDrawnID + r.rt.Rand().IntN(9*minDrawnID))
}

// store makes a record durable, and then puts it on the card.
func (r *Roster) store(next record) error {
	if reflect.DeepEqual(next, r.stored) {
		return nil
	}
	if err := metafile.WriteJSON(r.folder, recordFile, next); err != nil {
		return fmt.Errorf("store the file %s/%s: %w", recordFolder, recordFile, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stored = next
	return nil
}

// renew turns the data directory of a removed node into that of a new one.
func (r *Roster) renew() error {
	old := r.stored
	old.Erasing = true
	if err := r.store(old); err != nil {
		return err
	}
	if err := Erase(r.config.Folder); err != nil {
		return fmt.Errorf("erase the data of a removed node: %w", err)
	}
	return r.store(record{Name: r.config.Name, ID: r.newID()})
}

// Erase removes the host's files from a data directory, and leaves those of the
// application.
func Erase(folder disk.Folder) error { return datadir.Erase(folder) }

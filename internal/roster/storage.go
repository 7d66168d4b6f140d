package roster

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/clusterid"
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
	Cluster clusterid.Cluster `json:"cluster,omitzero"`
	// Met is the cluster that a node has met before it first served. Such a node
	// never starts another.
	Met clusterid.Cluster `json:"met,omitzero"`
	// Untried means that the node has never served under its name: it waits for its
	// admission, or was restored and has not started.
	Untried bool `json:"untried,omitempty"`
	// Committed is the last membership that the node has known to be committed. It is
	// stored because a log forgets that at a restart.
	Committed clusterid.Membership `json:"committed,omitzero"`
	// Overtaken means that the node was the only voter, and that a member has shown a
	// membership which its log lacks. So its data directory must not serve again.
	Overtaken bool `json:"overtaken,omitempty"`
	// Aside is the suffix with which the node's files are being set aside, or "".
	Aside string `json:"aside,omitempty"`
	// Erasing means that the node was removed, and some of its files may be gone.
	Erasing bool `json:"erasing,omitempty"`
	// Ticket is clusterid.Report.Ticket. It is stored, so that all inits see the same one.
	Ticket string `json:"ticket,omitempty"`
	// Place is where the node has last served. Releases up to 6 store none.
	Place place `json:"place,omitzero"`
	registry
}

// place has the settings that tie a node to one deployment.
type place struct {
	Address string   `json:"address"`
	Seeds   []string `json:"seeds"`
}

// vacating reports whether the node's files are being erased or set aside.
func (r record) vacating() bool { return r.Erasing || r.Aside != "" }

// successor returns the record of the next node in this data directory.
func (r *Roster) successor() record {
	next := record{Name: r.config.Name, ID: r.newID(), Ticket: r.rt.Text(), Met: r.stored.Met}
	if r.stored.Cluster.Exists() {
		next.Met = r.stored.Cluster
	}
	return next
}

// describes reports whether the record is that of the node with this identity.
func (r record) describes(id host.Identity) bool {
	return r.ID == id.Node && r.Cluster.Equal(ownCluster(id))
}

// ownCluster returns the cluster of a node by its identity alone.
func ownCluster(id host.Identity) clusterid.Cluster {
	return clusterOf(id, map[machine.NodeID]string{id.Node: hex.EncodeToString(id.Folder[:])})
}

// readRecord returns the record in recordFolder, which is zero if there is none.
func readRecord(folder disk.Folder) (record, error) {
	var stored record
	err := metafile.ReadJSON(folder, recordFile, &stored)
	if errors.Is(err, metafile.ErrCorrupt) {
		return record{}, fmt.Errorf(`in the subdirectory %s, %w: run "tenet node unblock --dir DIR corrupt"`, recordFolder, err)
	} else if err != nil {
		return record{}, fmt.Errorf("in the subdirectory %s: %w", recordFolder, err)
	}
	return stored, nil
}

// PendingAside returns the suffix with which Enter will set the node's files aside,
// or "". The suffix stays the same until Enter has finished that, so a service can
// set its database aside first. The caller must hold the lock of the data directory.
func PendingAside(folder disk.Folder) (string, error) {
	subs, err := folder.Subs()
	if err != nil || !slices.Contains(subs, recordFolder) {
		return "", err
	}
	sub, err := folder.Sub(recordFolder)
	if err != nil {
		return "", err
	}
	// A power loss must not take back a record on which the caller has acted.
	if err := sub.Sync(); err != nil {
		return "", err
	}
	stored, err := readRecord(sub)
	if err != nil || stored.Aside == "" {
		return "", err
	}
	id, err := host.ReadIdentity(folder)
	switch {
	case errors.Is(err, fs.ErrNotExist): // an earlier start has begun to rename the files
		return stored.Aside, nil
	case err != nil:
		return "", err
	case !stored.describes(id): // an operator has restored or recovered the node since
		return "", nil
	}
	return stored.Aside, nil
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
	if r.stored, err = readRecord(r.folder); err != nil {
		return err
	}
	id, err := host.ReadIdentity(r.config.Folder)
	own := ownCluster(id)
	switch old := r.stored; {
	case errors.Is(err, fs.ErrNotExist) && old.vacating():
		return r.renew()
	case errors.Is(err, fs.ErrNotExist) && (old.Name != r.config.Name || old.Cluster.Exists()):
		return r.store(r.successor()) // the old ID may have voted
	case errors.Is(err, fs.ErrNotExist):
		old.Ticket = cmp.Or(old.Ticket, r.rt.Text()) // release 7 has stored none
		return r.store(old)
	case err != nil:
		return err
	case id.Cluster != r.config.Cluster:
		return fmt.Errorf("%w: it belongs to the cluster %q, expected %q", host.ErrIdentity, id.Cluster, r.config.Cluster)
	case old.ID == id.Node && old.Name == r.config.Name && !old.Cluster.Exists(): // it has ended before Opened
		old.Cluster, old.Met = own, clusterid.Cluster{}
		return r.store(old)
	case !old.describes(id): // it had no name, or was restored
		restoredAlone := id.Restored && len(id.Nodes) == 1 && !id.Joined()
		untried := restoredAlone && datadir.MetNoPeer(r.config.Folder)
		return r.store(record{Name: r.config.Name, ID: id.Node, Cluster: own, Untried: untried})
	case old.Name != r.config.Name:
		return fmt.Errorf("%w: it belongs to the node %q, expected %q", host.ErrIdentity, old.Name, r.config.Name)
	case old.vacating():
		return r.renew()
	}
	return nil
}

// outdated reports whether the host refuses the data directory as an old copy,
// because a peer has a record of a longer log. A file that cannot be read is no
// evidence: the host reports it.
func (r *Roster) outdated() bool {
	var verdict datadir.Verdict
	err := metafile.ReadJSON(r.config.Folder, datadir.HistoryFile, &verdict)
	return err == nil && verdict.OutdatedBy != 0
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

// ErrAsidePending means that the caller of Enter must close its database, set it aside with the
// suffix of PendingAside, and enter again.
var ErrAsidePending = errors.New("the node's files are to be set aside")

// markAside stores that renew must keep the files.
func (r *Roster) markAside() error {
	next := r.stored
	next.Aside = fmt.Sprintf(".%d.aside", r.newID()) // an earlier node may have had this one's ID
	return r.store(next)
}

// setAside is renew for a node whose removal is not committed.
func (r *Roster) setAside() error {
	if err := r.markAside(); err != nil {
		return err
	}
	return r.renew()
}

// renew turns the data directory into that of a new node. It erases the files,
// unless they are to be set aside.
func (r *Roster) renew() error {
	old := r.stored
	if old.Aside != "" {
		r.config.Logger.Warn("the node sets its files aside, and joins with a new node ID", "node", old.ID, "suffix", old.Aside)
		if err := datadir.SetAside(r.config.Folder, old.Aside); err != nil {
			return fmt.Errorf("set the node's files aside: %w", err)
		}
		return r.store(r.successor())
	}
	old.Erasing = true
	if err := r.store(old); err != nil {
		return err
	}
	if err := datadir.Erase(r.config.Folder); err != nil {
		return fmt.Errorf("erase the data of a removed node: %w", err)
	}
	return r.store(r.successor())
}

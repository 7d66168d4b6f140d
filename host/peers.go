package host

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const peersFile = datadir.PeersFile

// otherDirectory begins the refusal of a node. Peers recognize the text.
const otherDirectory = "node %d has a different data directory than before"

// acquaintances remembers each peer's data directory. A peer with a different
// directory has lost its data, including its votes. Trusting it could lose
// acknowledged data.
type acquaintances struct {
	folder disk.Folder
	// writing is held while the file is written. Nothing waits for the disk
	// with mu held.
	writing sync.Mutex

	mu sync.Mutex
	// known is durable, and waiting is for the next write.
	known, waiting map[machine.NodeID]string
	// present has the peers that have connected, until the transport forgets them.
	present nodeSet
}

func readAcquaintances(folder disk.Folder) (*acquaintances, error) {
	known, err := readTable(folder, peersFile)
	return &acquaintances{folder: folder, known: known, waiting: map[machine.NodeID]string{}, present: nodeSet{}}, err
}

// readTable reads a file that has a text for each node. It may be missing.
func readTable(folder disk.Folder, name string) (map[machine.NodeID]string, error) {
	var table map[machine.NodeID]string
	if err := readJSON(folder, name, &table); err != nil {
		return nil, err
	}
	if table == nil {
		table = map[machine.NodeID]string{}
	}
	return table, nil
}

func (a *acquaintances) all() map[machine.NodeID]string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return maps.Clone(a.known)
}

// folderOf returns the ID of a peer's data directory, or "".
func (a *acquaintances) folderOf(id machine.NodeID) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.known[id]
}

// admit returns why a peer must be refused, or nil. It makes the directory of a
// new peer durable before it returns.
func (a *acquaintances) admit(id machine.NodeID, folder [16]byte) error {
	number := hex.EncodeToString(folder[:])
	stored, known := a.propose(id, number)
	if !known {
		var err error
		if stored, err = a.store(id, number); err != nil {
			return fmt.Errorf("cannot store the directory ID of node %d: %w", id, err)
		}
	}
	if stored != number {
		return fmt.Errorf(otherDirectory+". A node that has lost its data has also lost its votes, "+
			"so it must not rejoin under the same node ID. See \"A lost disk\" in docs/operate/failures.md", id)
	}
	return nil
}

// propose returns a peer's stored directory. If there is none, it adds number to
// the next write.
func (a *acquaintances) propose(id machine.NodeID, number string) (stored string, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.present[id] = true
	if stored, known = a.known[id]; !known {
		a.waiting[id] = number
	}
	return stored, known
}

// store returns a peer's directory once one is durable. Concurrent calls share a
// write, because the new leader of a large group meets all its members at once.
func (a *acquaintances) store(id machine.NodeID, number string) (string, error) {
	sched.Of(a.folder).Lock(&a.writing)
	defer a.writing.Unlock()
	if stored, known := a.propose(id, number); known {
		return stored, nil
	}
	a.mu.Lock()
	next := a.waiting
	a.waiting = map[machine.NodeID]string{}
	maps.Copy(next, a.known)
	a.mu.Unlock()
	if err := metafile.WriteJSON(a.folder, peersFile, next); err != nil {
		return "", err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.known = next
	return next[id], nil
}

func (a *acquaintances) isPresent(id machine.NodeID) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.present[id]
}

func (a *acquaintances) departed(id machine.NodeID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.present, id)
}

// forget removes those of the peers that are not present, and returns them. The
// caller holds writing.
func (a *acquaintances) forget(ids []machine.NodeID) ([]machine.NodeID, error) {
	a.mu.Lock()
	ids = filter(ids, func(id machine.NodeID) bool { return !a.present[id] })
	deleteAll(a.known, ids)
	a.mu.Unlock()
	if len(ids) == 0 {
		return nil, nil
	}
	return ids, metafile.WriteJSON(a.folder, peersFile, a.all())
}

// strangers returns the nodes of peers that are neither initial members nor known.
func strangers(id Identity, peers, known map[machine.NodeID]string) []machine.NodeID {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(peers)), func(peer machine.NodeID) bool {
		return peer == id.Node || slices.Contains(id.Nodes, peer) || known[peer] != ""
	})
}

// SameCluster returns an error unless both hosts' data directories belong to
// one cluster. If name, origin and initial members are equal, it compares the
// directory IDs that the two nodes have recorded for their peers.
func (h *Host) SameCluster(other *Host) error {
	own, its := h.identity, other.identity
	differ := func(what string, a, b any) error {
		return fmt.Errorf("host: %w: nodes %d and %d are of different clusters: %s is %v at the first and %v at the second", ErrIdentity, own.Node, its.Node, what, a, b)
	}
	switch {
	case own.Cluster != its.Cluster:
		return differ("the name", own.Cluster, its.Cluster)
	case own.Origin != its.Origin:
		return differ("the origin (a backup or a recovery)", cmp.Or(own.Origin, "none"), cmp.Or(its.Origin, "none"))
	case !slices.Equal(own.Nodes, its.Nodes):
		return differ("the list of initial members", own.Nodes, its.Nodes)
	}
	ours, theirs := h.folders(), other.folders()
	for _, id := range slices.Sorted(maps.Keys(ours)) {
		if theirs[id] != "" && theirs[id] != ours[id] {
			return differ(fmt.Sprintf("the ID of the data directory of node %d", id), ours[id], theirs[id])
		}
	}
	return nil
}

// folders returns the IDs of the data directories of this node and its
// peers.
func (h *Host) folders() map[machine.NodeID]string {
	all := h.known.all()
	all[h.identity.Node] = h.identity.folderText()
	return all
}

// forgetPeers forgets the peers of a directory that is moved to another
// cluster.
func forgetPeers(folder disk.Folder) error {
	for _, name := range []string{peersFile, addressesFile, historyFile} {
		if err := metafile.Remove(folder, name); err != nil {
			return err
		}
	}
	return errors.Join(datadir.ForgetRivals(folder), folder.Sync())
}

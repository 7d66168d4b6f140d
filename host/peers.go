package host

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// peersFile maps the peers' node IDs to the IDs of their data directories, as
// JSON.
const peersFile = "PEERS"

// acquaintances remembers each peer's data directory. A peer with a different
// directory has lost its data, including its votes. Trusting it could lose
// acknowledged data.
type acquaintances struct {
	folder disk.Folder
	mu     sync.Mutex
	known  map[machine.NodeID]string
}

func readAcquaintances(folder disk.Folder) (*acquaintances, error) {
	known, err := readTable(folder, peersFile)
	return &acquaintances{folder: folder, known: known}, err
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
	sched.Of(a.folder).Lock(&a.mu)
	defer a.mu.Unlock()
	return maps.Clone(a.known)
}

// admit returns why a peer must be refused, or nil. It makes the directory of a
// new peer durable before it returns.
func (a *acquaintances) admit(id machine.NodeID, folder [16]byte) error {
	sched.Of(a.folder).Lock(&a.mu)
	defer a.mu.Unlock()
	number := hex.EncodeToString(folder[:])
	switch before, known := a.known[id]; {
	case known && before == number:
		return nil
	case known:
		return fmt.Errorf("node %d has a different data directory than before. A node that has lost its data has also lost its votes, "+
			"so it must not rejoin under the same node ID. See docs/operating.md for replicated state machines, docs/paxos.md for registers, docs/counter.md for counters, docs/detector.md for failure detectors", id)
	}
	a.known[id] = number
	if err := writeJSON(a.folder, peersFile, a.known); err != nil {
		delete(a.known, id)
		return fmt.Errorf("cannot store the directory ID of node %d: %w", id, err)
	}
	return nil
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
	all[h.identity.Node] = hex.EncodeToString(h.identity.Folder[:])
	return all
}

// forgetPeers forgets the peers of a directory that is moved to another
// cluster.
func forgetPeers(folder disk.Folder) error {
	for _, name := range []string{peersFile, addressesFile} {
		if err := removeMetadata(folder, name); err != nil {
			return err
		}
	}
	return folder.Sync()
}

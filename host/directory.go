package host

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// addressesFile has the addresses that nodes have told, as JSON.
const addressesFile = "ADDRESSES"

// directory knows where nodes are. It is the transport's Directory.
type directory struct {
	folder disk.Folder
	logger *slog.Logger
	// writing is held while the file is written. Nothing waits for the disk
	// with mu held.
	writing sync.Mutex

	mu sync.Mutex
	// An address of Config.Peers counts before one that a group has agreed on,
	// and that before one that the node has told.
	configured, agreed, told map[machine.NodeID]string
}

func readDirectory(folder disk.Folder, c *Config) (*directory, error) {
	told, err := readTable(folder, addressesFile)
	return &directory{folder: folder, logger: c.Logger, configured: maps.Clone(c.Peers), agreed: map[machine.NodeID]string{}, told: told}, err
}

// Address returns the address of a node, or "".
func (d *directory) Address(id machine.NodeID) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return cmp.Or(d.configured[id], d.agreed[id], d.told[id])
}

// Fallback returns the address that a node has told, unless one is configured. The
// agreed one may be a mistake whose correction this node can get only from that node.
func (d *directory) Fallback(id machine.NodeID) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return cmp.Or(d.configured[id], d.told[id])
}

// Introduce remembers the address that a node has told.
func (d *directory) Introduce(id machine.NodeID, address string) {
	sched.Of(d.folder).Lock(&d.writing)
	defer d.writing.Unlock()
	if d.told[id] == address {
		return
	}
	d.mu.Lock()
	d.told[id] = address
	d.mu.Unlock()
	if err := writeJSON(d.folder, addressesFile, d.told); err != nil {
		d.logger.Warn("the address of a node is remembered only until the next start", "node", id, "error", err)
	}
}

func (d *directory) agree(id machine.NodeID, address string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if address != "" {
		d.agreed[id] = address
	}
}

func (d *directory) all() map[machine.NodeID]string {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := maps.Clone(d.told)
	maps.Copy(all, d.agreed)
	maps.Copy(all, d.configured)
	return all
}

// AddressOf returns the address of a node, or "": that of Config.Peers, or else
// that of Group.SetPeers, or else the one that the node has told.
func (h *Host) AddressOf(id machine.NodeID) string { return h.directory.Address(id) }

// Addressed returns the nodes of which AddressOf knows an address, in order.
func (h *Host) Addressed() []machine.NodeID { return slices.Sorted(maps.Keys(h.directory.all())) }

// SetPeers says which nodes the group has, on a host with Config.Dynamic. An
// address may be "". From the first call on, the host keeps connections to the
// nodes that its groups have named, instead of those of Config.Peers. Other nodes
// are still heard, and dialed when something is sent to them. SetPeers never
// blocks. It does nothing on other hosts.
func (g *Group) SetPeers(peers map[machine.NodeID]string) {
	h := g.host
	if !h.config.Dynamic {
		return
	}
	h.keeping.Lock()
	defer h.keeping.Unlock()
	for id, address := range peers {
		h.directory.agree(id, address)
		h.kept[id]++
	}
	for _, id := range g.peers {
		if h.kept[id]--; h.kept[id] == 0 {
			delete(h.kept, id)
		}
	}
	g.peers = slices.Sorted(maps.Keys(peers))
	h.network.Keep(slices.Sorted(maps.Keys(h.kept)))
}

// Watcher is an Application that is told about connections. One connection
// serves all groups, so a group that sends nothing still learns that a node has
// gone or has come back.
type Watcher interface {
	// PeerChanged says that the connection to a node was made or lost. It is
	// called by goroutines of the network, and must not block.
	PeerChanged(machine.NodeID)
}

func (h *Host) peerChanged(id machine.NodeID) {
	h.announce(id)
	for _, g := range h.running() {
		if w, ok := g.app.(Watcher); ok {
			w.PeerChanged(id)
		}
	}
}

package host

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// addressesFile stores the addresses that nodes have advertised, as JSON.
const addressesFile = "ADDRESSES"

// directory maps node IDs to addresses. It implements transport.Directory.
type directory struct {
	folder disk.Folder
	logger *slog.Logger
	// founders are the initial members, on a Dynamic host.
	founders []machine.NodeID
	// writing is held while the file is written. Nothing waits for the disk
	// with mu held.
	writing sync.Mutex

	mu sync.Mutex
	// An address in Config.Peers overrides one that a group has agreed on,
	// which overrides one that the node has advertised, which overrides a hint.
	configured, agreed, told, hints map[machine.NodeID]string
	// located overrides all of these.
	located map[machine.NodeID]string
	// unwritten means that told has changed since the last write began.
	unwritten bool
}

func readDirectory(folder disk.Folder, c *Config) (*directory, error) {
	told, err := readTable(folder, addressesFile)
	d := &directory{folder: folder, logger: c.Logger, configured: maps.Clone(c.Peers), agreed: map[machine.NodeID]string{}, told: told}
	if c.PeersAreHints {
		d.configured, d.hints = map[machine.NodeID]string{c.ID: c.Peers[c.ID]}, d.configured
	}
	return d, err
}

// Address returns the address of a node, or "".
func (d *directory) Address(id machine.NodeID) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return cmp.Or(d.located[id], d.configured[id], d.agreed[id], d.told[id], d.hints[id])
}

// Fallback returns the address that a node has advertised, unless one is
// configured. The agreed address may be wrong, and this node may be able to get
// the correction only from that node.
func (d *directory) Fallback(id machine.NodeID) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return cmp.Or(d.configured[id], d.told[id])
}

// RedialWithin limits the pause between attempts to reach a node, or returns 0. A
// lone founder may return on an empty disk, and must be dialed while it listens.
func (d *directory) RedialWithin(id machine.NodeID) time.Duration {
	if len(d.founders) == 1 && d.founders[0] == id {
		return foundingDelay * 3 / 4
	}
	return 0
}

// Introduce stores the address that a node has advertised.
func (d *directory) Introduce(id machine.NodeID, address string) {
	d.store(map[machine.NodeID]string{id: address})
}

// store records addresses, and waits for the disk. Concurrent calls share a write.
func (d *directory) store(addresses map[machine.NodeID]string) {
	d.mu.Lock()
	for id, address := range addresses {
		d.unwritten = d.unwritten || d.told[id] != address
		d.told[id] = address
	}
	d.mu.Unlock()
	sched.Of(d.folder).Lock(&d.writing)
	defer d.writing.Unlock()
	var told map[machine.NodeID]string
	d.mu.Lock()
	if d.unwritten {
		told, d.unwritten = maps.Clone(d.told), false
	}
	d.mu.Unlock()
	if told == nil {
		return
	}
	if err := metafile.WriteJSON(d.folder, addressesFile, told); err != nil {
		d.logger.Warn("cannot store a node's address, so it will be forgotten at the next restart", "error", err)
	}
}

// unlisted is the directory of a host with Config.AnyPeer. It stores no address
// that is configured, so a node is forgotten when it is removed from Peers.
type unlisted struct{ *directory }

// Introduce implements transport.Directory.
func (u unlisted) Introduce(id machine.NodeID, address string) {
	if u.configured[id] == "" {
		u.directory.Introduce(id, address)
	}
}

// Introduce stores addresses as if their nodes had advertised them, on a host
// with Config.AnyPeer. It skips the nodes in Config.Peers, and waits for the
// disk.
func (h *Host) Introduce(addresses map[machine.NodeID]string) {
	addresses = maps.Clone(addresses)
	maps.DeleteFunc(addresses, func(id machine.NodeID, _ string) bool { return h.directory.configured[id] != "" })
	h.directory.store(addresses)
}

func (d *directory) agree(id machine.NodeID, address string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if address != "" {
		d.agreed[id] = address
	}
}

// forget drops the agreed address of a departed node, if the stored one is the
// same. A group may still dial the node on demand.
func (d *directory) forget(id machine.NodeID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.agreed[id] == d.told[id] {
		delete(d.agreed, id)
	}
}

// remove drops the addresses of former peers, and waits for the disk.
func (d *directory) remove(ids []machine.NodeID) {
	d.mu.Lock()
	deleteAll(d.agreed, ids)
	deleteAll(d.told, ids)
	d.unwritten = d.unwritten || len(ids) > 0
	d.mu.Unlock()
	d.store(nil)
}

// overridden returns the advertised addresses that Address does not return.
func (d *directory) overridden() map[machine.NodeID]string {
	d.mu.Lock()
	told := maps.Clone(d.told)
	d.mu.Unlock()
	maps.DeleteFunc(told, func(id machine.NodeID, address string) bool { return address == d.Address(id) })
	return told
}

func (d *directory) all() map[machine.NodeID]string {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := map[machine.NodeID]string{}
	maps.Copy(all, d.hints)
	maps.Copy(all, d.told)
	maps.Copy(all, d.agreed)
	maps.Copy(all, d.configured)
	maps.Copy(all, d.located)
	return all
}

// Locate sets the addresses at which nodes were just found, for example through
// DNS, on a host with Config.PeersAreHints. They replace those of the last call,
// and are not stored.
func (h *Host) Locate(addresses map[machine.NodeID]string) {
	h.directory.mu.Lock()
	defer h.directory.mu.Unlock()
	h.directory.located = maps.Clone(addresses)
}

// AddressOf returns a node's address, or "". It prefers Locate, then Config.Peers,
// then Group.SetPeers, then the address that the node has advertised.
func (h *Host) AddressOf(id machine.NodeID) string { return h.directory.Address(id) }

// Addressed returns the sorted IDs of the nodes for which AddressOf has an
// address.
func (h *Host) Addressed() []machine.NodeID { return slices.Sorted(maps.Keys(h.directory.all())) }

// SetAddress is like SetPeers for a node that the host dials only on demand.
// Repeat it before each SetPeers, or the group no longer lists the node.
func (g *Group) SetAddress(id machine.NodeID, address string) {
	h := g.host
	if !h.config.Dynamic {
		return
	}
	h.keeping.Lock()
	defer h.keeping.Unlock()
	if g.addressed == nil {
		g.addressed = nodeSet{}
	}
	g.addressed[id] = true
	h.directory.agree(id, address)
}

// SetPeers sets the group's nodes and their addresses, on a host with
// Config.Dynamic. An address may be "". After the first call, the host
// maintains connections to its groups' nodes instead of Config.Peers. It still
// accepts messages from other nodes, and dials them on demand. SetPeers never
// blocks, and does nothing on other hosts.
//
// The host remembers the address and the directory ID of the last 1,000 former
// peers: nodes that are not connected, and that no group lists.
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
	g.addressed, g.distant = nil, g.addressed
	h.network.Keep(slices.Sorted(maps.Keys(h.kept)))
}

// Watcher is an Application that is notified of connection changes. All groups
// share one connection per peer, so even a group that sends nothing learns when
// a node fails or returns.
type Watcher interface {
	// PeerChanged reports that the connection to a node was established or
	// lost. It runs in a network goroutine, and must not block.
	PeerChanged(machine.NodeID)
}

// StopWatcher is an Application that is notified when a peer's process appears
// to have exited. See transport.Config.Stopped.
type StopWatcher interface {
	// PeerStopped is a hint, and may be wrong. It runs in a network goroutine,
	// and must not block.
	PeerStopped(machine.NodeID)
}

func (h *Host) peerStopped(id machine.NodeID) {
	for _, g := range h.running() {
		if w, ok := g.app.(StopWatcher); ok {
			w.PeerStopped(id)
		}
	}
}

func (h *Host) peerForgotten(id machine.NodeID) {
	h.known.departed(id)
	h.agreement.forget(id)
	h.directory.forget(id)
}

func (h *Host) peerChanged(id machine.NodeID) {
	h.announce(id)
	if h.admission.strict.Load() {
		h.exchangeProgress(id)
	}
	for _, g := range h.running() {
		if w, ok := g.app.(Watcher); ok {
			w.PeerChanged(id)
		}
	}
}

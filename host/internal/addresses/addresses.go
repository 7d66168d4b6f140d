// Package addresses maps node IDs to addresses, from five sources in a fixed order of
// precedence, and stores those that nodes have advertised.
package addresses

import (
	"cmp"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Config configures a Book.
type Config struct {
	Dir    disk.Folder
	Logger *slog.Logger
	Self   machine.NodeID
	// Peers are the configured addresses. With PeersAreHints, those of other nodes have
	// the lowest precedence.
	Peers         map[machine.NodeID]string
	PeersAreHints bool
	// RedialWithin limits the pause between attempts to reach some nodes.
	RedialWithin map[machine.NodeID]time.Duration
}

// Book implements transport.Directory. It is safe for concurrent use.
type Book struct {
	rt     *sched.Scheduler
	config Config

	// writing is held while the file is written. Nothing waits for the disk with mu
	// held.
	writing sync.Mutex

	mu sync.Mutex
	// The sources, with the highest precedence first.
	located    map[machine.NodeID]string // just found, such as through DNS
	configured map[machine.NodeID]string // never changes
	agreed     map[machine.NodeID]string // by the members of a group
	advertised map[machine.NodeID]string // by the node itself
	hints      map[machine.NodeID]string // never changes
	// dirty means that advertised has changed since the last write began.
	dirty bool
}

// Open reads the addresses that a data directory has stored.
func Open(rt *sched.Scheduler, c Config) (*Book, error) {
	advertised, err := layout.ReadTable(c.Dir, layout.AddressesFile)
	if err != nil {
		return nil, err
	}
	b := &Book{rt: rt, config: c, agreed: map[machine.NodeID]string{}, advertised: advertised}
	if c.PeersAreHints {
		b.configured = map[machine.NodeID]string{c.Self: c.Peers[c.Self]}
		b.hints = maps.Clone(c.Peers)
	} else {
		b.configured = maps.Clone(c.Peers)
	}
	return b, nil
}

// Address returns the address of a node, or "".
func (b *Book) Address(id machine.NodeID) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return cmp.Or(b.located[id], b.configured[id], b.agreed[id], b.advertised[id], b.hints[id])
}

// All returns a new map with the address of each node.
func (b *Book) All() map[machine.NodeID]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := map[machine.NodeID]string{}
	maps.Copy(all, b.hints)
	maps.Copy(all, b.advertised)
	maps.Copy(all, b.agreed)
	maps.Copy(all, b.configured)
	maps.Copy(all, b.located)
	return all
}

// Overridden returns the advertised addresses that Address does not return.
func (b *Book) Overridden() map[machine.NodeID]string {
	b.mu.Lock()
	advertised := maps.Clone(b.advertised)
	b.mu.Unlock()
	maps.DeleteFunc(advertised, func(id machine.NodeID, address string) bool { return address == b.Address(id) })
	return advertised
}

// Fallback returns the address that a node has advertised, unless one is configured.
// The agreed address may be wrong, and this node may be able to get the correction
// only from that node.
func (b *Book) Fallback(id machine.NodeID) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return cmp.Or(b.configured[id], b.advertised[id])
}

// RedialWithin limits the transport's pause between attempts to reach a node, or
// returns 0.
func (b *Book) RedialWithin(id machine.NodeID) time.Duration { return b.config.RedialWithin[id] }

// Locate replaces the addresses at which nodes were just found.
func (b *Book) Locate(addresses map[machine.NodeID]string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.located = maps.Clone(addresses)
}

// Agree records the address on which a group has agreed, unless it is "".
func (b *Book) Agree(id machine.NodeID, address string) {
	if address == "" {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.agreed[id] = address
}

// Departed drops the agreed address of a node only if the stored one is the same,
// because a group may still dial the node on demand.
func (b *Book) Departed(id machine.NodeID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.agreed[id] == b.advertised[id] {
		delete(b.agreed, id)
	}
}

// Introduce stores the address that a node has advertised, and waits for the disk.
func (b *Book) Introduce(id machine.NodeID, address string) {
	b.mu.Lock()
	b.setAdvertised(id, address)
	b.mu.Unlock()
	b.flush()
}

// IntroduceUnlisted is Introduce for several nodes. It skips those with a configured
// address.
func (b *Book) IntroduceUnlisted(addresses map[machine.NodeID]string) {
	b.mu.Lock()
	for id, address := range addresses {
		if b.configured[id] == "" {
			b.setAdvertised(id, address)
		}
	}
	b.mu.Unlock()
	b.flush()
}

// setAdvertised changes an address in memory. The caller holds mu.
func (b *Book) setAdvertised(id machine.NodeID, address string) {
	if b.advertised[id] != address {
		b.dirty = true
	}
	b.advertised[id] = address
}

// Remove drops the addresses of former peers, and waits for the disk.
func (b *Book) Remove(ids []machine.NodeID) {
	b.mu.Lock()
	nodeset.Delete(b.agreed, ids)
	nodeset.Delete(b.advertised, ids)
	if len(ids) > 0 {
		b.dirty = true
	}
	b.mu.Unlock()
	b.flush()
}

// flush writes the advertised addresses if they have changed. Concurrent calls share a
// write.
func (b *Book) flush() {
	// The lock comes before the check: the write in flight may have the caller's change.
	b.rt.Lock(&b.writing)
	defer b.writing.Unlock()
	b.mu.Lock()
	if !b.dirty {
		b.mu.Unlock()
		return
	}
	advertised := maps.Clone(b.advertised)
	b.dirty = false
	b.mu.Unlock()

	if err := metafile.WriteJSON(b.config.Dir, layout.AddressesFile, advertised); err != nil {
		b.config.Logger.Warn("cannot store a node's address, so it will be forgotten at the next restart",
			"error", err)
	}
}

// UnlistedOnly is the transport.Directory of a host with AnyPeer. It stores no address
// of a configured node, so a node is forgotten when it is removed from Peers.
type UnlistedOnly struct{ *Book }

// Introduce implements transport.Directory.
func (u UnlistedOnly) Introduce(id machine.NodeID, address string) {
	if u.configured[id] == "" {
		u.Book.Introduce(id, address)
	}
}

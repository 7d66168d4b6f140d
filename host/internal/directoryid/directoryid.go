// Package directoryid remembers the ID of each peer's data directory, and refuses a peer
// that returns with another one. Such a peer has lost its data, including its votes.
// Trusting it could lose acknowledged data.
package directoryid

import (
	"encoding/hex"
	"fmt"
	"log/slog"
	"maps"
	"sync"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// ChangedText begins the refusal of a node. Peers recognize the text.
func ChangedText(id machine.NodeID) string {
	return fmt.Sprintf("node %d has a different data directory than before", id)
}

// Registry has the directory IDs, in hexadecimal. It is safe for concurrent use.
type Registry struct {
	rt     *sched.Scheduler
	dir    disk.Folder
	logger *slog.Logger

	// writing is held while the file is written. Nothing waits for the disk with mu
	// held.
	writing sync.Mutex

	mu      sync.Mutex
	durable map[machine.NodeID]string
	pending map[machine.NodeID]string // for the next write
	// present has the peers that have connected, until the transport forgets them.
	present nodeset.Set
}

// Open reads the directory IDs that a data directory has stored.
func Open(rt *sched.Scheduler, dir disk.Folder, logger *slog.Logger) (*Registry, error) {
	durable, err := layout.ReadTable(dir, layout.PeersFile)
	if err != nil {
		return nil, err
	}
	return &Registry{
		rt:      rt,
		dir:     dir,
		logger:  logger,
		durable: durable,
		pending: map[machine.NodeID]string{},
		present: nodeset.Set{},
	}, nil
}

// All returns a copy of the stored directory IDs.
func (r *Registry) All() map[machine.NodeID]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.durable)
}

// Of returns a peer's directory ID, or "".
func (r *Registry) Of(peer machine.NodeID) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.durable[peer]
}

// Admit returns why a peer must be refused, or nil. It makes the directory ID of a new
// peer durable before it returns. It is the transport's Admit.
func (r *Registry) Admit(peer machine.NodeID, directory [16]byte) error {
	presented := hex.EncodeToString(directory[:])
	stored, known := r.propose(peer, presented)
	if !known {
		var err error
		stored, err = r.store(peer, presented)
		if err != nil {
			return fmt.Errorf("cannot store the directory ID of node %d: %w", peer, err)
		}
	}
	// This applies to a new peer too: another process with its node ID may have won.
	if stored != presented {
		return fmt.Errorf("%s. A node that has lost its data has also lost its votes, so it must not rejoin "+
			`under the same node ID. See "A lost disk" in docs/operate/failures.md`, ChangedText(peer))
	}
	return nil
}

// propose marks a peer as present, and returns its stored directory ID. If there is
// none, it adds the presented one to the next write.
func (r *Registry) propose(peer machine.NodeID, presented string) (stored string, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.present[peer] = true
	stored, known = r.durable[peer]
	if !known {
		r.pending[peer] = presented
	}
	return stored, known
}

// store returns a peer's directory ID once one is durable. Concurrent calls share a
// write, because the new leader of a large group connects to all its members at once.
func (r *Registry) store(peer machine.NodeID, presented string) (string, error) {
	r.rt.Lock(&r.writing)
	defer r.writing.Unlock()
	// A write of another call may have included this peer. If that write has failed,
	// the peer must be added again.
	stored, known := r.propose(peer, presented)
	if known {
		return stored, nil
	}

	r.mu.Lock()
	next := r.pending
	r.pending = map[machine.NodeID]string{}
	maps.Copy(next, r.durable) // a durable ID overrides a pending one
	r.mu.Unlock()
	if err := metafile.WriteJSON(r.dir, layout.PeersFile, next); err != nil {
		return "", err
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.durable = next
	return next[peer], nil
}

// Replace stores the directory IDs of a node that gets its cluster, and so has had no peers.
func (r *Registry) Replace(all map[machine.NodeID]string) error {
	if len(all) == 0 {
		return nil
	}
	r.rt.Lock(&r.writing)
	defer r.writing.Unlock()
	if err := metafile.WriteJSON(r.dir, layout.PeersFile, all); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.durable = all
	return nil
}

// Present reports whether a peer has connected, and has not departed since.
func (r *Registry) Present(peer machine.NodeID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.present[peer]
}

// Departed records that the transport has forgotten a peer.
func (r *Registry) Departed(peer machine.NodeID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.present, peer)
}

// Forget removes those of the peers that are not present, and passes them to cleanUp.
// The handshake of such a peer that returns waits until cleanUp has returned.
func (r *Registry) Forget(peers []machine.NodeID, cleanUp func(forgotten []machine.NodeID)) {
	r.rt.Lock(&r.writing)
	defer r.writing.Unlock()

	r.mu.Lock()
	forgotten := nodeset.Filter(peers, func(id machine.NodeID) bool { return !r.present[id] })
	nodeset.Delete(r.durable, forgotten)
	r.mu.Unlock()

	if len(forgotten) > 0 {
		if err := metafile.WriteJSON(r.dir, layout.PeersFile, r.All()); err != nil {
			r.logger.Warn("cannot remove former peers from the data directory", "error", err)
		}
	}
	cleanUp(forgotten)
}

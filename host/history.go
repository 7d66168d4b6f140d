package host

import (
	"maps"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

const (
	// historyFile has a storedHistory, as JSON. Releases up to d16ed477 ignore it.
	historyFile = "NODE-HISTORY"
	// historyInterval is the least time between two writes of the peers' progress.
	historyInterval = 10 * time.Second
)

// dates has when the data directory was created and its cluster founded, by this
// node's clock. A date that is unknown is zero, and so earlier than all others.
type dates struct {
	Created time.Time `json:"created,omitzero"`
	Founded time.Time `json:"founded,omitzero"`
}

// validAt returns d, or unknown dates if the clock was set back to before them.
func (d dates) validAt(now time.Time) dates {
	if now.Before(d.Founded) {
		return dates{}
	}
	return d
}

// storedHistory is the evidence by which nodes detect a wrong data directory.
type storedHistory struct {
	dates
	// Witnesses are the addresses of the nodes that have last stopped this one.
	// Config.Peers may lack them, and the next start must ask them.
	Witnesses map[machine.NodeID]string `json:"witnesses,omitempty"`
	// Progress has the last report of each peer.
	Progress map[machine.NodeID]progress `json:"progress,omitempty"`
	// OutdatedBy is the peer that has shown the directory to be an old copy.
	OutdatedBy machine.NodeID `json:"outdated_by,omitempty"`
}

// history is a storedHistory that is written in the background.
type history struct {
	write chore
	// writing is held while the file is written. Nothing waits for the disk with
	// mu held.
	writing sync.Mutex

	mu        sync.Mutex
	stored    storedHistory
	unwritten bool
}

// read returns a copy of the history.
func (y *history) read() storedHistory {
	y.mu.Lock()
	defer y.mu.Unlock()
	stored := y.stored
	stored.Progress = maps.Clone(stored.Progress)
	return stored
}

// change changes the history in memory.
func (y *history) change(f func(*storedHistory)) {
	y.mu.Lock()
	defer y.mu.Unlock()
	if y.stored.Progress == nil {
		y.stored.Progress = map[machine.NodeID]progress{}
	}
	y.unwritten = true
	f(&y.stored)
}

// beginHistory dates a cluster that is restored or recovered.
func (h *Host) beginHistory() {
	now := h.rt.Now()
	h.history.change(func(s *storedHistory) { s.dates = dates{Created: now, Founded: now} })
}

// storeHistory makes the changes durable. A failure is only logged, so that a
// node can start on a full disk.
func (h *Host) storeHistory() {
	y := &h.history
	h.rt.Lock(&y.writing)
	defer y.writing.Unlock()
	y.mu.Lock()
	unwritten := y.unwritten
	y.unwritten = false
	y.mu.Unlock()
	if !unwritten {
		return
	}
	if err := metafile.WriteJSON(h.folder, historyFile, y.read()); err != nil {
		y.change(func(*storedHistory) {}) // so that the next call retries
		h.config.Logger.Warn("cannot store the node's history, so a wrong data directory may go undetected after a restart", "error", err)
	}
}

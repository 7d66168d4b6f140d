package host

import (
	"maps"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

const (
	// historyFile has a storedHistory, as JSON. Releases up to d16ed477 ignore it.
	historyFile = datadir.HistoryFile
	// historyInterval is the least time between two writes of the peers' progress.
	historyInterval = 10 * time.Second
	// maintenanceInterval is how often a host looks for clock jumps and former peers.
	maintenanceInterval = 30 * time.Second
)

// storedHistory is the evidence by which nodes detect a wrong data directory.
type storedHistory struct {
	dates
	// Witnesses are the addresses of the nodes that have last stopped this one.
	// Config.Peers may lack them, and the next start must ask them.
	Witnesses map[machine.NodeID]string `json:"witnesses,omitempty"`
	// Excluded means that no later survey has cleared the node.
	Excluded bool `json:"excluded,omitempty"`
	// Progress has the last report of each peer.
	Progress map[machine.NodeID]progress `json:"progress,omitempty"`
	datadir.Verdict
	// Former lists the peers that have left, the earliest first.
	Former []machine.NodeID `json:"former,omitempty"`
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
	// clock has the time at which this process loaded or set the dates.
	clock jumpDetector
}

// load reads the stored history.
func (y *history) load(folder disk.Folder, now time.Time) error {
	y.clock = newJumpDetector(now)
	err := readJSON(folder, historyFile, &y.stored)
	if now.Before(y.stored.Claimed) { // the clock was set back by an unknown amount
		y.stored.dates = dates{Claimed: y.stored.Claimed}
	}
	return err
}

// begin starts the history of a new data directory.
func (y *history) begin(now time.Time, d dates, former []machine.NodeID) {
	y.change(func(s *storedHistory) { s.dates, s.Former, y.clock = d, former, newJumpDetector(now) })
}

// datesAt adapts the dates to a jump of the clock, and returns them.
func (y *history) datesAt(now time.Time) dates {
	y.mu.Lock()
	defer y.mu.Unlock()
	if jump := y.clock.jump(now); jump != 0 {
		y.stored.dates, y.unwritten = y.stored.widened(jump, y.clock.wall), true
	}
	// The age is at least the uptime. That bound is not stored: it would overstate
	// the age once a slow clock is corrected.
	d := y.stored.dates
	d.Claimed = earlier(d.Claimed, y.clock.wall)
	return d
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
	h.history.begin(now, datesOf(now, now), nil)
}

// maintainHistory runs until the host stops.
func (h *Host) maintainHistory() {
	for h.sleep(maintenanceInterval) {
		h.forgetFormerPeers()
		h.history.write.request()
	}
}

// storeHistory makes the changes durable. A failure is only logged, so that a
// node can start on a full disk.
func (h *Host) storeHistory() {
	y := &h.history
	y.datesAt(h.rt.Now()) // records a jump of the clock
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

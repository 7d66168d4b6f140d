// Package history stores the evidence by which nodes detect a wrong data directory: the
// progress of the peers, and who has rejected this node.
package history

import (
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// flushInterval is the least time between two writes in the background.
const flushInterval = 10 * time.Second

// File is the content of the history file.
type File struct {
	// ExcludedBy has the addresses of the nodes that have last stopped this one. The
	// configured peers may lack them, and the next start must survey them.
	ExcludedBy map[machine.NodeID]string `json:"witnesses,omitempty"`
	// Excluded means that no later survey has cleared the node.
	Excluded bool `json:"excluded,omitempty"`
	// Address is the node's own at its last start.
	Address string `json:"address,omitempty"`
	// CopyOf is the address at which the original of this data directory has run.
	CopyOf string `json:"copy_of,omitempty"`
	// Progress has the last report of each peer.
	Progress map[machine.NodeID]control.Progress `json:"progress,omitempty"`
	datadir.Verdict
	// Former lists the peers that have left, the earliest first.
	Former []machine.NodeID `json:"former,omitempty"`
}

// History is a File in memory. Changes become durable only with Flush. It is safe for
// concurrent use.
type History struct {
	rt     *sched.Scheduler
	dir    disk.Folder
	logger *slog.Logger
	flush  lifecycle.Trigger

	// writing is held while the file is written. Nothing waits for the disk with mu
	// held.
	writing sync.Mutex

	mu    sync.Mutex
	file  File
	dirty bool
}

// New returns an empty History for a data directory.
func New(rt *sched.Scheduler, dir disk.Folder, logger *slog.Logger) *History {
	return &History{rt: rt, dir: dir, logger: logger, flush: lifecycle.NewTrigger()}
}

// Load reads the stored history. Without it, the history begins empty.
func (h *History) Load() error { return layout.ReadJSON(h.dir, layout.HistoryFile, &h.file) }

// Read returns a copy of the history. The caller must not change ExcludedBy or Former.
func (h *History) Read() File {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := h.file
	f.Progress = maps.Clone(f.Progress)
	return f
}

func (h *History) update(change func(*File)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.file.Progress == nil {
		h.file.Progress = map[machine.NodeID]control.Progress{}
	}
	h.dirty = true
	change(&h.file)
}

// SetAddress records the node's own address.
func (h *History) SetAddress(address string) {
	if h.Read().Address != address {
		h.update(func(f *File) { f.Address = address })
	}
}

// MarkClone records that the original of the data directory has run at an address.
func (h *History) MarkClone(original string) { h.update(func(f *File) { f.CopyOf = original }) }

// Exclude records that the nodes at these addresses have stopped this one.
func (h *History) Exclude(by map[machine.NodeID]string) {
	h.update(func(f *File) {
		f.ExcludedBy = by
		f.Excluded = true
	})
}

// ClearExclusion records that a survey has cleared the node.
func (h *History) ClearExclusion() { h.update(func(f *File) { f.Excluded = false }) }

// MarkOutdated records that a peer has shown the data directory to be an old copy.
func (h *History) MarkOutdated(by machine.NodeID) { h.update(func(f *File) { f.OutdatedBy = by }) }

// SetFormer replaces the list of former peers.
func (h *History) SetFormer(ids []machine.NodeID) { h.update(func(f *File) { f.Former = ids }) }

// RecordProgress keeps a peer's report if it supersedes the last one.
func (h *History) RecordProgress(peer machine.NodeID, report control.Progress) {
	h.update(func(f *File) {
		if supersedes(report, f.Progress[peer]) {
			f.Progress[peer] = report
		}
	})
}

func supersedes(report, last control.Progress) bool {
	if report.DirectoryID != last.DirectoryID {
		return true
	}
	// The report of an old copy must not erase the evidence against its sender.
	if report.Lacks(last) {
		return false
	}
	if report.Repair != last.Repair {
		return true // the peer has a new log
	}
	// A report without new records is no evidence: its sender may be an idle clone.
	return report.End > last.End
}

// ForgetProgress drops the reports of these peers.
func (h *History) ForgetProgress(peers []machine.NodeID) {
	h.update(func(f *File) { nodeset.Delete(f.Progress, peers) })
}

// Start starts the goroutine that serves FlushSoon.
func (h *History) Start(life *lifecycle.Lifecycle) { life.OnRequest(h.flush, flushInterval, h.Flush) }

// FlushSoon requests a Flush in the background.
func (h *History) FlushSoon() { h.flush.Request() }

// Flush makes the changes durable. A failure is only logged, so that a node can start
// on a full disk.
func (h *History) Flush() {
	h.rt.Lock(&h.writing)
	defer h.writing.Unlock()
	wasDirty := h.setDirty(false)
	if !wasDirty {
		return
	}
	if err := metafile.WriteJSON(h.dir, layout.HistoryFile, h.Read()); err != nil {
		h.setDirty(true) // so that the next call retries
		h.logger.Warn("cannot store the node's history, "+
			"so a wrong data directory may go undetected after a restart",
			"error", err)
	}
}

func (h *History) setDirty(dirty bool) (before bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	before = h.dirty
	h.dirty = dirty
	return before
}

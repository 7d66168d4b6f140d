package history

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// This file keeps the time at which each peer was last seen. A node that was founded
// before that time cannot be the same peer on an empty disk.

// RecordSighting notes that the last bytes from a peer arrived a duration before now.
func (h *History) RecordSighting(peer machine.NodeID, now time.Time, silence time.Duration) {
	h.DatesAt(now) // a jump of the clock must shift only the earlier sightings
	seen := WallTime(now).Add(-silence)

	h.mu.Lock()
	defer h.mu.Unlock()
	// The difference is never exactly 0, because it comes from two clocks. A peer that
	// stays silent must not cause a write each time.
	if seen.Sub(h.file.Seen[peer]).Abs() < time.Millisecond {
		return
	}
	if h.file.Seen == nil {
		h.file.Seen = map[machine.NodeID]time.Time{}
	}
	h.file.Seen[peer] = seen
	h.dirty = true
}

// ForgetSighting makes it unknown when a peer was last seen.
func (h *History) ForgetSighting(peer machine.NodeID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, known := h.file.Seen[peer]; known {
		delete(h.file.Seen, peer)
		h.dirty = true
	}
}

// Silences returns the time since the last sighting of each peer.
func (h *History) Silences(now time.Time) map[machine.NodeID]time.Duration {
	h.DatesAt(now) // a jump of the clock is no silence
	silences := map[machine.NodeID]time.Duration{}
	for peer, seen := range h.Read().Seen {
		silences[peer] = WallTime(now).Sub(seen)
	}
	return silences
}

// shiftSightings adapts the sightings to a jump of the clock. The caller holds mu.
func (h *History) shiftSightings(jump time.Duration) {
	for peer, seen := range h.file.Seen {
		h.file.Seen[peer] = seen.Add(jump)
	}
}

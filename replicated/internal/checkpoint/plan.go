package checkpoint

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/snapshot"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	// pollsPerTimeout is how often a plan looks at the followers in an election timeout.
	pollsPerTimeout = 4
	// maxAbsent is for how many polls the log or a snapshot is kept for a follower
	// that has disconnected, since it may be restarting.
	maxAbsent = 30 * pollsPerTimeout
	// maxHeld bounds the log that is kept for followers, unless
	// Config.SnapshotBytes is large.
	maxHeld = 1 << 30
)

// plan is the next checkpoint. It waits for the followers that lag behind it.
// Otherwise a follower that takes long to restore a snapshot would need another
// one, possibly forever.
type plan struct {
	// index is that of the checkpoint, or 0 if none is due. logged is
	// Compactor.logged at that index.
	index  uint64
	logged int64
	// absent counts the polls since a follower that is behind was connected.
	absent int
}

// holdLimit returns how far the log may grow while it is kept for followers.
// stateSize is the size of the last snapshot.
func holdLimit(snapshotBytes, stateSize int64) int64 {
	usual := min(snapshotBytes, 1<<60) // so that the product does not overflow
	state := min(stateSize, maxHeld/snapshot.MaxPostponement)
	return snapshot.MaxPostponement * max(usual, state)
}

// freesSpace reports whether the checkpoint would free disk space: that of a real
// snapshot, or of a log that has grown enough.
func (p *plan) freesSpace(log replog.State, grownEnough bool) bool {
	if HasSnapshot(log) {
		return p.index >= log.Snapshot.Index
	}
	return grownEnough && p.index > log.Snapshot.Index
}

// poll looks at the followers, and reports whether the checkpoint must wait for one.
// shortLog means that keeping the log is still cheap.
func (p *plan) poll(log replog.State, shortLog bool, connected func(machine.NodeID) bool) (waits bool) {
	behind := false
	for _, f := range log.Followers {
		if f.Match >= p.index {
			continue
		}
		if connected(f.ID) {
			p.absent = 0
			return true
		}
		behind = true
	}
	p.absent++
	if !behind || p.absent > maxAbsent {
		return false
	}
	// The follower may be restarting.
	return shortLog || HasSnapshot(log)
}

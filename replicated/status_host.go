package replicated

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/peers"
)

// PeerStatus describes the connection to another node.
type PeerStatus struct {
	ID machine.NodeID `json:"id"`
	// Connected reports whether the outgoing connection is up, and Since is
	// when that last changed.
	Connected bool      `json:"connected"`
	Since     time.Time `json:"since"`
	// QueuedBytes is the size of the send queue. Sent and Dropped count
	// messages.
	QueuedBytes uint64 `json:"queued_bytes"`
	Sent        uint64 `json:"sent"`
	Dropped     uint64 `json:"dropped"`
	// Problem is why there is no connection, or "".
	Problem string `json:"problem,omitempty"`
}

// LogStatus holds the statistics of the write-ahead log since the node started.
// All applications of a Server share that log.
type LogStatus struct {
	// Records counts the records written, and Frames counts the batches that
	// held them. Syncs counts the disk syncs, normally one per frame. Bytes is
	// the total size written.
	Records uint64 `json:"records"`
	Frames  uint64 `json:"frames"`
	Syncs   uint64 `json:"syncs"`
	Bytes   uint64 `json:"bytes"`
	// FrameTimes is how long it took to write and sync each frame.
	FrameTimes wal.Histogram `json:"frame_times,omitzero"`
	// Segments is the number of log files in use.
	Segments int `json:"segments"`
	// Writing is how long the current write and its sync have been running, or
	// 0.
	Writing time.Duration `json:"writing_nanoseconds"`
	// Problem is the reason why the next segment cannot be allocated, such as a
	// full disk, or "".
	Problem string `json:"problem,omitempty"`
	// Remedy is set if Problem is a lack of space or of file descriptors, which the
	// node outlasts. Otherwise the node stops when the current segment is full.
	Remedy string `json:"remedy,omitempty"`
	// Full means that the log has only its reserve left, so that the node accepts
	// no writes as the leader. See [ErrLogFull].
	Full bool `json:"full,omitempty"`
	// Recovery describes the frames at the end of the log that the node dropped
	// or restored from a copy at startup. It is "" if there were none. Corrupt
	// reports that the disk was at fault, and not a crash. Truncated reports
	// that acknowledged commands may be lost; only a single-node cluster starts
	// in that state.
	Recovery  string `json:"recovery,omitempty"`
	Corrupt   bool   `json:"corrupt,omitempty"`
	Truncated bool   `json:"truncated,omitempty"`
}

func peerStatus(stats map[machine.NodeID]transport.PeerStats) []PeerStatus {
	all := make([]PeerStatus, 0, len(stats))
	for id, s := range stats {
		p := PeerStatus{ID: id, Connected: s.Connected, Since: s.Since, QueuedBytes: uint64(s.Queued), Sent: s.Sent, Dropped: s.Dropped}
		p.Problem = peers.Problem(s)
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b PeerStatus) int { return int(a.ID) - int(b.ID) })
	return all
}

func logStatus(s wal.Stats) LogStatus {
	l := LogStatus{Records: s.Records, Frames: s.Frames, Syncs: s.Syncs, Bytes: s.Bytes, Segments: s.Segments, Writing: s.Writing}
	l.Recovery, l.Corrupt, l.Truncated = s.Recovery, s.Corrupt, s.Truncated
	l.FrameTimes = s.FrameTimes
	if s.Ahead != nil {
		l.Problem = s.Ahead.Error()
		l.Remedy = shortage.Remedy(s.Ahead)
		l.Full = s.Full != nil
	}
	return l
}

package host

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// An old copy of a data directory is consistent, so only other nodes can detect
// it. A strict host (see Host.qualify) reports to its peers how far its log is
// durable. No crash shortens that part, so a later incarnation that begins
// before such a position has lost records.

const (
	// progressChannel carries reports. Older releases drop them: see controlChannel.
	progressChannel = controlChannel - 1
	// progressInterval is the least time between two reports to all peers.
	progressInterval = time.Second
)

// progress describes the log of one incarnation of a node.
type progress struct {
	// Folder is the ID of the data directory, and Incarnation is random.
	Folder      string `json:"folder"`
	Incarnation uint64 `json:"incarnation"`
	// Begin is wal.Log.Position at Open, and End at the time of the report.
	Begin uint64 `json:"begin"`
	End   uint64 `json:"end"`
}

// lacks reports whether p began without records that an earlier incarnation had.
func (p progress) lacks(earlier progress) bool {
	return p.Folder == earlier.Folder && p.Incarnation != earlier.Incarnation && p.Begin < earlier.End
}

func (p progress) String() string { return fmt.Sprintf("log from %d to %d", p.Begin, p.End) }

// AppendTo appends the encoding to b. The recipient has Folder from the handshake.
func (p progress) AppendTo(b []byte) []byte {
	for _, n := range [...]uint64{p.Incarnation, p.Begin, p.End} {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	return b
}

func (h *Host) reportProgress(peer machine.NodeID) {
	own := h.opened
	own.End = h.log.Position()
	h.network.Send(peer, progressChannel, own)
}

// exchangeProgress reports to a peer, and returns the peer's last report to it.
func (h *Host) exchangeProgress(peer machine.NodeID) {
	h.reportProgress(peer)
	if seen, ok := h.history.read().Progress[peer]; ok {
		h.network.Send(peer, controlChannel, control{Seen: seen})
	}
}

// eachConnected calls f for each connected peer, in order.
func (h *Host) eachConnected(f func(machine.NodeID)) {
	peers := h.Peers()
	for _, id := range slices.Sorted(maps.Keys(peers)) {
		if peers[id].Connected {
			f(id)
		}
	}
}

// progress stores a peer's report, unless that would erase the evidence against it.
// A report without new records is no evidence: its sender may be an idle clone.
func (r receiver) progress(peer machine.NodeID, b []byte) {
	if len(b) < 24 || !r.config.trustsPeers() {
		return
	}
	number := binary.LittleEndian.Uint64
	p := progress{r.known.folderOf(peer), number(b), number(b[8:]), number(b[16:])}
	r.history.change(func(s *storedHistory) {
		if last := s.Progress[peer]; p.Folder != last.Folder || p.End > last.End && !p.lacks(last) {
			s.Progress[peer] = p
		}
	})
	r.history.write.request()
}

// checkProgress compares this node's log with what a peer has seen of it. Repair
// begins a new log, and has informed the groups of their loss.
func (h *Host) checkProgress(peer machine.NodeID, seen progress) {
	if h.config.trustsPeers() && h.opened.lacks(seen) && !h.identity.Repaired {
		h.history.change(func(s *storedHistory) { s.OutdatedBy = peer })
		h.disqualify(h.outdated())
	}
}

// outdated returns an error if the data directory is known to be an old copy.
func (h *Host) outdated() error {
	peer := h.history.read().OutdatedBy
	if peer == 0 || h.identity.Repaired {
		return nil
	}
	return fmt.Errorf("host: node %d is %w: it runs on an old copy of its data directory, and lacks records that it had reported to node %d. "+
		`See "An old copy of a data directory" in docs/operate/failures.md`, h.config.ID, ErrRejected, peer)
}

package host

import (
	"net"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/machine"
)

// Throttler is an Application that can apply backpressure. While it is
// throttled, the group drops each incoming machine.Bulk, but still responds to
// heartbeats.
type Throttler interface {
	// Throttled is called for each message, from goroutines other than the
	// group's.
	Throttled() bool
}

// Filter is an Application that can keep a node's messages from the machine.
type Filter interface {
	// Ignores is called for each message, from goroutines other than the group's.
	Ignores(from machine.NodeID) bool
}

// receiver passes what comes from the network to the right group or part, in the
// goroutines of the connections. It is the transport's Handler.
type receiver struct{ host *Host }

// Lane lets messages overtake a large one of another group. None overtakes the
// host's own, which announce the settings of groups.
func (receiver) Lane(channel uint64) (id uint64, ok bool) {
	return control.GroupOf(channel), channel < control.ProgressChannel
}

// Message gives a message to the machine or the application of its group.
func (r receiver) Message(from machine.NodeID, channel uint64, b []byte) {
	h := r.host
	g := h.groups.Get(control.GroupOf(channel))
	switch {
	case g != nil && channel == control.ApplicationChannel(g.config.ID):
		g.app.Tell(from, b)
	case g != nil:
		g.inbound.Message(from, b)
	case channel == control.Channel:
		r.control(from, b)
	case channel == control.ProgressChannel && h.config.trustsPeers():
		h.progress.Receive(from, b)
	default:
		// The group has not started yet, or is unknown here. Messages may be lost.
	}
}

// control passes each field of a control message to its part.
func (r receiver) control(from machine.NodeID, b []byte) {
	h := r.host
	m, err := control.DecodeMessage(b)
	if err != nil {
		h.config.Logger.Warn("dropped an invalid control message", "from", from, "error", err)
		return
	}
	if m.Groups != nil {
		h.agreement.Receive(from, m.Groups)
	}
	if m.Room != nil {
		h.room.Receive(from, *m.Room)
	}
	// The response to a poll needs the transport.
	if m.Poll != nil && h.network.online.Load() {
		h.poller.Receive(from, *m.Poll)
	}
	if m.Upgrade != "" && h.config.finalizes() && h.network.online.Load() {
		h.upgrade.Receive(from, m.Upgrade)
	}
	h.checkProgress(from, m.Seen)
	if g := h.groups.Get(m.Group); g != nil && m.Rejected != (machine.Blob{}) {
		g.reportTransfer(Transfer{Blob: m.Rejected, RejectedBy: from})
	}
}

// checkProgress stops the host if a peer has seen more of its log than it has.
func (h *Host) checkProgress(peer machine.NodeID, seen control.Progress) {
	if h.config.trustsPeers() {
		h.fitness.CheckProgress(peer, seen)
	}
}

// Part gives a message with a part of a blob to its group.
func (r receiver) Part(from machine.NodeID, channel uint64, message, body []byte) {
	if g := r.host.groups.Get(control.GroupOf(channel)); g != nil {
		g.inbound.Part(from, message, body)
	}
}

// Serve gives a client's connection to the function that serves its kind.
func (r receiver) Serve(kind string, conn net.Conn) {
	h := r.host
	if kind == pinning.Kind {
		h.serveReport(conn)
		return
	}
	h.mu.RLock()
	serve := h.handlers[kind]
	h.mu.RUnlock()
	if serve == nil {
		// Clients of a group retry while it is not created yet, or no longer exists.
		h.config.Logger.Debug("a client requested an unknown service", "kind", kind, "from", conn.RemoteAddr())
		conn.Close()
		return
	}
	serve(conn)
}

// RefuseClient lets the transport tell a client why it is not served.
func (r receiver) RefuseClient(kind string) error {
	if refuse := r.host.refuseClient.Load(); refuse != nil {
		return (*refuse)(kind)
	}
	return nil
}

// DirectoryOf lets the transport tell a peer which data directory it expects there.
func (r receiver) DirectoryOf(peer machine.NodeID) string { return r.host.directoryIDs.Of(peer) }

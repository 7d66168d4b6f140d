// Package progress exchanges with peers how far each log is durable, which is the
// evidence against an old copy of a data directory.
//
// An old copy is consistent, so only other nodes can detect it. No crash shortens the
// durable part of a log, so a later incarnation that begins before a reported position
// has lost records.
package progress

import (
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/machine"
)

// interval is the least time between two reports to all peers.
const interval = time.Second

// Peers is the part of directoryid.Registry that a Reporter uses.
type Peers interface {
	Of(machine.NodeID) string
	Present(machine.NodeID) bool
}

// Config connects a Reporter to its host.
type Config struct {
	// Position is wal.Log.Position.
	Position func() uint64
	Network  control.Network
	History  *history.History
	Peers    Peers
	// Guests returns the members that the network's statistics omit.
	Guests func() []machine.NodeID
}

// Reporter records the reports of peers. It sends its own only after Enable. It is safe
// for concurrent use.
type Reporter struct {
	config  Config
	start   control.Progress
	enabled atomic.Bool
	due     lifecycle.Trigger
}

// New returns a Reporter that is not enabled.
func New(c Config) *Reporter { return &Reporter{config: c, due: lifecycle.NewTrigger()} }

// Begin records where the log of this incarnation begins. Call it before any append,
// and before Enable and Lacks.
func (r *Reporter) Begin(id identity.Identity, incarnation uint64) {
	r.start = control.Progress{DirectoryID: id.DirectoryID(), Incarnation: incarnation, Begin: r.config.Position(), Repair: id.Repair}
}

// Lacks reports whether this incarnation began without records that a peer has seen.
func (r *Reporter) Lacks(seen control.Progress) bool { return r.start.Lacks(seen) }

// Start starts the goroutine that reports after Persisted.
func (r *Reporter) Start(life *lifecycle.Lifecycle) { life.OnRequest(r.due, interval, r.reportToAll) }

// Enable begins the reports, with one to each connected peer. Call it once.
func (r *Reporter) Enable() {
	r.enabled.Store(true)
	for _, peer := range control.Connected(r.config.Network) {
		r.exchange(peer)
	}
}

// Persisted notifies the Reporter that more of the log is durable. It never blocks.
func (r *Reporter) Persisted() {
	if r.enabled.Load() {
		r.due.Request()
	}
}

// PeerChanged notifies the Reporter that a connection was established or lost.
func (r *Reporter) PeerChanged(peer machine.NodeID) {
	if r.enabled.Load() {
		r.exchange(peer)
	}
}

// ReportLast sends the last report of a host that closes.
func (r *Reporter) ReportLast() {
	if r.enabled.Load() {
		r.reportToConnected()
	}
}

// Receive handles a message on control.ProgressChannel.
func (r *Reporter) Receive(peer machine.NodeID, b []byte) {
	report, ok := control.DecodeProgress(b)
	if !ok {
		return
	}
	report.DirectoryID = r.config.Peers.Of(peer)
	r.config.History.RecordProgress(peer, report)
	r.config.History.FlushSoon()
}

// exchange reports to a peer, and returns the peer's last report to it, so that the
// peer can check its own log.
func (r *Reporter) exchange(peer machine.NodeID) {
	r.report(peer)
	if seen, ok := r.config.History.Read().Progress[peer]; ok {
		r.config.Network.Send(peer, control.Channel, control.Message{Seen: seen})
	}
}

// reportToAll reports to the connected peers, and to the guests that have connected
// lately.
func (r *Reporter) reportToAll() {
	r.reportToConnected()
	for _, guest := range r.config.Guests() {
		if r.config.Peers.Present(guest) {
			r.report(guest)
		}
	}
}

func (r *Reporter) reportToConnected() {
	for _, peer := range control.Connected(r.config.Network) {
		r.report(peer)
	}
}

func (r *Reporter) report(peer machine.NodeID) {
	own := r.start
	own.End = r.config.Position()
	r.config.Network.Send(peer, control.ProgressChannel, own)
}

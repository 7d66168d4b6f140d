// Package hostapi declares what Tenet's own services need from a host, beyond
// its public API. They get it from host.Host.Internal.
package hostapi

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// Host is the internal interface of a host.Host. It is safe for concurrent use.
type Host interface {
	// DirectoryIDs returns the hexadecimal IDs of the data directories of this node,
	// and of its current and former peers. The caller may change the map.
	DirectoryIDs() map[machine.NodeID]string

	// UnlistedPeers returns the nodes outside Config.Peers whose addresses a host
	// with AnyPeer has stored, except for former peers.
	UnlistedPeers() []machine.NodeID

	// CompareClusters has the host survey the nodes of other clusters that the seeds lead
	// to, until its next call. If one has taken the place of this node's cluster, the host
	// stops with the returned error.
	CompareClusters(rivals []clusterid.Report) error

	// RequireFixedMembers returns an error if the host has Config.MembersChange, with which
	// two majorities of its nodes need not intersect.
	RequireFixedMembers() error

	// RefuseClients sets a function that is asked in each client's handshake. Its error is the
	// refusal, which is temporary if it matches transport.Busy.
	RefuseClients(func(kind string) error)

	// Waiting returns why the node has no cluster, or nil. See Host.AwaitCluster.
	Waiting() error

	// DelayInit raises creation.Rule.Delay to at least this long.
	DelayInit(time.Duration)

	// GroupDir returns the directory of a group's blobs. A repair sets its files aside,
	// and they are removed with the group. Package datadir must know their names.
	GroupDir(group uint64) (disk.Folder, error)

	// NoteWrite takes the result of writing a file of the data directory without the
	// host, which reports a failure among its problems.
	NoteWrite(path string, err error)

	// Hold calls a task that writes to the data directory, unless the host has stopped.
	// Close waits for the task before it unlocks the directory, so the task must end
	// when the host stops.
	Hold(task func())

	// Receive gives a message to the machine of a running group, as if a peer had sent it.
	Receive(group uint64, from machine.NodeID, message machine.Message)

	// LogFull, AdmitCommand and AdmitReserved are Full, Admit and AdmitReserved of the
	// host's wal.Log.
	LogFull() error
	AdmitCommand(bytes int) error
	AdmitReserved(bytes int) error

	// FullPeers returns the peers that have announced a full log, with their causes, or
	// nil.
	FullPeers() map[machine.NodeID]string

	// PeersWithoutRoom is FullPeers, and also returns the peers that have no room for commands
	// of this size.
	PeersWithoutRoom(bytes int) map[machine.NodeID]string

	// SpendAtPeers counts admitted commands against the room that the peers have announced.
	SpendAtPeers(bytes int)

	// LogDeclined is Declined of the host's wal.Log.
	LogDeclined() error

	// AnnounceFull tells the peers that this node is full, as if its log were, until cause
	// returns nil. cause must not block.
	AnnounceFull(cause func() error)

	// ClientVersion returns the transport's protocol version on a connection, during the
	// call of the function that Host.Serve has registered.
	ClientVersion(net.Conn) uint16

	// Final is the flag behind Host.IsFinal, and Finalized is closed when that is set.
	Final() *atomic.Bool
	Finalized() <-chan struct{}

	// Fail stops the host with an error.
	Fail(err error)

	// CertificateExpiry returns when the node's certificate chain expires, or zero without
	// TLS. problem is "" unless a renewal is overdue, or the files are faulty.
	CertificateExpiry() (end time.Time, problem string)

	// Shared returns a value that the groups of a service share for as long as the
	// host runs. That is the argument initial of the first call with this key.
	Shared(key, initial any) any
}

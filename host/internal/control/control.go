// Package control defines the messages that hosts exchange for themselves, and the
// numbering of the transport's channels.
package control

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"

	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
)

const (
	// Channel carries each Message.
	Channel uint64 = math.MaxUint64
	// ProgressChannel carries each Progress.
	ProgressChannel = Channel - 1
	// MaxGroup is the highest group ID whose channels are below those two.
	MaxGroup = Channel/2 - 1
)

// MachineChannel returns the channel between the machines of a group.
func MachineChannel(group uint64) uint64 { return 2 * group }

// ApplicationChannel returns the channel between the applications of a group.
func ApplicationChannel(group uint64) uint64 { return 2*group + 1 }

// GroupOf returns the group to which a channel belongs.
func GroupOf(channel uint64) uint64 { return channel / 2 }

// Sender is the method of transport.Transport that sends a message.
type Sender interface {
	Send(to machine.NodeID, channel uint64, m machine.Data)
}

// Network is a Sender that also reports the state of its connections.
type Network interface {
	Sender
	Stats() map[machine.NodeID]transport.PeerStats
}

// Connected returns the peers to which the network has a connection, in order.
func Connected(n Network) []machine.NodeID {
	peers := n.Stats()
	return nodeset.Filter(nodeset.Sorted(peers), func(id machine.NodeID) bool { return peers[id].Connected })
}

// Message is a message between hosts, as JSON. Unknown fields are ignored.
type Message struct {
	// Groups announces the settings of host.Host.Require.
	Groups map[uint64]settings.Values `json:"groups,omitempty"`
	// Poll is a message of host.Group.CheckQuorum.
	Poll *Poll `json:"poll,omitempty"`
	// Rejected is a blob of Group that has arrived incomplete, or with a wrong
	// checksum.
	Rejected machine.Blob `json:"rejected,omitzero"`
	Group    uint64       `json:"group,omitempty"`
	// Seen is the last progress that the recipient has reported to the sender.
	Seen Progress `json:"seen,omitzero"`
	// Room announces whether the sender's log is full.
	Room *Room `json:"room,omitempty"`
	// Upgrade is the state of the sender's upgrade. With UpgradeDue, it asks for the
	// recipient's.
	Upgrade Upgrade `json:"upgrade,omitempty"`
}

// Upgrade is the state of a node's upgrade from release 7. It is "" at a node of that release.
type Upgrade string

// See package upgrade.
const (
	UpgradeDue   Upgrade = "due"
	UpgradeFinal Upgrade = "final"
)

// Room is the state of a node's log.
type Room struct {
	// Full is the text of wal.Stats.Full, or "".
	Full string `json:"full,omitempty"`
	// Short is the shortage of a log that is not full, but can take only Left more bytes of
	// commands, or "".
	Short string `json:"short,omitempty"`
	Left  int64  `json:"left,omitempty"`
}

// DecodeMessage is the inverse of Message.AppendTo.
func DecodeMessage(b []byte) (Message, error) {
	var m Message
	err := json.Unmarshal(b, &m)
	return m, err
}

// AppendTo appends the encoding to b.
func (m Message) AppendTo(b []byte) []byte {
	text, _ := json.Marshal(m) // it has only strings and numbers
	return append(b, text...)
}

func (m Message) String() string { return string(m.AppendTo(nil)) }

// Poll is a query whether a peer can take part in a group, or the response.
type Poll struct {
	ID        uint64 `json:"id"`
	Group     uint64 `json:"group"`
	Response  bool   `json:"response,omitempty"`
	Available bool   `json:"available,omitempty"`
}

// Progress describes the log of one incarnation of a node.
type Progress struct {
	DirectoryID string `json:"folder"`
	// Incarnation is random.
	Incarnation uint64 `json:"incarnation"`
	// Begin is wal.Log.Position at the start, and End at the time of the report.
	Begin uint64 `json:"begin"`
	End   uint64 `json:"end"`
	// Repair is identity.Identity.Repair. Each repair begins a new log.
	Repair uint64 `json:"repair,omitempty"`
}

// Lacks reports whether p began without records that an earlier incarnation had.
func (p Progress) Lacks(earlier Progress) bool {
	if p.DirectoryID != earlier.DirectoryID || p.Incarnation == earlier.Incarnation {
		return false
	}
	if p.Repair != earlier.Repair {
		// Two repairs have no order, but a log without one is from before all.
		return p.Repair == 0
	}
	return p.Begin < earlier.End
}

// AppendTo appends the encoding to b. It omits DirectoryID, which the recipient has
// from the handshake.
func (p Progress) AppendTo(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(b, p.Incarnation)
	b = binary.LittleEndian.AppendUint64(b, p.Begin)
	b = binary.LittleEndian.AppendUint64(b, p.End)
	if p.Repair == 0 {
		return b
	}
	return binary.LittleEndian.AppendUint64(b, p.Repair)
}

// DecodeProgress is the inverse of Progress.AppendTo. It reports false if b is too
// short.
func DecodeProgress(b []byte) (Progress, bool) {
	if len(b) < 24 {
		return Progress{}, false
	}
	p := Progress{
		Incarnation: binary.LittleEndian.Uint64(b),
		Begin:       binary.LittleEndian.Uint64(b[8:]),
		End:         binary.LittleEndian.Uint64(b[16:]),
	}
	if len(b) >= 32 {
		p.Repair = binary.LittleEndian.Uint64(b[24:])
	}
	return p, true
}

func (p Progress) String() string { return fmt.Sprintf("log from %d to %d", p.Begin, p.End) }

package host

import (
	"encoding/json"
	"math"

	"github.com/tenet-go/tenet/machine"
)

// controlChannel carries messages between hosts. Release 20c9781 takes it for a
// channel of a group that does not run, and drops them.
const controlChannel = math.MaxUint64

// control is a message between hosts, as JSON. Unknown fields are ignored.
type control struct {
	// Groups announces the settings of Host.Require.
	Groups map[uint64]values `json:"groups,omitempty"`
	// Poll is a message of Group.CheckQuorum.
	Poll *poll `json:"poll,omitempty"`
	// Rejected is a blob of Group that has arrived incomplete, or with a wrong
	// checksum.
	Rejected machine.Blob `json:"rejected,omitzero"`
	Group    uint64       `json:"group,omitempty"`
	// Seen is the last progress that the recipient has reported to the sender.
	Seen progress `json:"seen,omitzero"`
}

func (c control) String() string { return string(c.AppendTo(nil)) }

// AppendTo appends the encoding to b.
func (c control) AppendTo(b []byte) []byte {
	text, _ := json.Marshal(c) // it has only strings and numbers
	return append(b, text...)
}

func (r receiver) control(from machine.NodeID, b []byte) {
	var c control
	if err := json.Unmarshal(b, &c); err != nil {
		r.config.Logger.Warn("dropped an invalid control message", "from", from, "error", err)
		return
	}
	if c.Groups != nil {
		r.announced(from, c.Groups)
	}
	if c.Poll != nil && r.online.Load() {
		r.polled(from, *c.Poll)
	}
	r.checkProgress(from, c.Seen)
	if g := r.group(c.Group); g != nil && c.Rejected != (machine.Blob{}) {
		g.blobs.report(Transfer{Blob: c.Rejected, RejectedBy: from})
	}
}

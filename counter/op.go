package counter

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// The client operations of a [Node]. Each returns [Done] once its effect is
// durable.
type (
	// Add adds an amount, which may be negative.
	Add struct{ Amount int64 }
	// Give transfers decrement rights of a bounded counter to another node.
	Give struct {
		To     machine.NodeID
		Amount int64
	}
	// Retire stops the node from accepting updates and passes its total to Heir.
	// The node can be removed once [Node.Retired] reports the handover. Heir must
	// stay active; see [Counter.Retire].
	Retire struct{ Heir machine.NodeID }
)

func (o Add) String() string    { return fmt.Sprintf("add %d", o.Amount) }
func (o Give) String() string   { return fmt.Sprintf("give %d to %d", o.Amount, o.To) }
func (o Retire) String() string { return fmt.Sprintf("retire to %d", o.Heir) }

// The first byte of each operation.
const (
	tagAdd = iota + 1
	tagGive
	tagRetire
)

// AppendTo appends the canonical encoding to b.
func (o Add) AppendTo(b []byte) []byte { return binary.AppendVarint(append(b, tagAdd), o.Amount) }

// AppendTo appends the canonical encoding to b.
func (o Give) AppendTo(b []byte) []byte {
	return binary.AppendVarint(binary.AppendUvarint(append(b, tagGive), uint64(o.To)), o.Amount)
}

// AppendTo appends the canonical encoding to b.
func (o Retire) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(append(b, tagRetire), uint64(o.Heir))
}

// Done is the result of every operation. The effect is durable on this node and
// will propagate to the others.
type Done struct{}

// String returns "done".
func (Done) String() string { return "done" }

// AppendTo appends the canonical encoding to b.
func (Done) AppendTo(b []byte) []byte { return append(b, 1) }

// GossipTimer makes a node send its digest to Peer.
type GossipTimer struct{ Peer machine.NodeID }

func (t GossipTimer) String() string { return fmt.Sprintf("gossip timer for %d", t.Peer) }

// AppendTo appends the canonical encoding to b.
func (t GossipTimer) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, uint64(t.Peer)) }

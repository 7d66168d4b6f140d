package eventual

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Congestion reports the peers that have a large send backlog. The node starts
// no sweep that sends data to them until a later Congestion clears them. A slow
// sweep is indistinguishable from a lost one, and duplicates would slow the
// link further. The second sweep of a Join or a salvage is exempt.
//
// To the protocol this is message loss. The request has no response.
type Congestion struct{ Peers []machine.NodeID }

func (c Congestion) String() string { return fmt.Sprintf("congestion towards %v", c.Peers) }

// AppendTo appends the canonical encoding to b.
func (c Congestion) AppendTo(b []byte) []byte {
	return wire.AppendUintList(append(b, tagCongestion), c.Peers)
}

// congestion notes the peers, unless it knows them.
func (n *Node) congestion(c Congestion) machine.Action {
	if slices.Equal(n.congested, c.Peers) {
		return ""
	}
	n.congested = c.Peers
	return ActionCongestion
}

// large reports whether a message gets a packet of its own, so that its copies can be
// dropped. Pages count sooner, because many partitions send them at once.
func large(m Message) bool {
	if _, is := m.(Page); is {
		return m.size() >= pageBytes/Fanout
	}
	return m.size() >= resendBytes
}

var _ private.Retried = Packet{}

// RetryKey is for Tenet's own transport.
func (p Packet) RetryKey(_ private.Key, sent any) any {
	if !private.Is[Packet](sent) {
		return nil
	}
	return p.retryKey()
}

// retryKey identifies the copies of a large packet, which the transport drops while the
// original is in transit. It returns nil for other packets.
func (p Packet) retryKey() any {
	if len(p.Messages) != 1 || !large(p.Messages[0]) {
		return nil
	}
	switch m := p.Messages[0].(type) {
	case Put:
		return [...]any{tagPut, m.Request}
	case Got:
		return [...]any{tagGot, m.Request}
	case Page:
		return [...]any{p.Epoch, m.Sweep.Partition, m.Sweep.Purpose, m.Sweep.Salvages(), m.Range}
	}
	return nil
}

// MayOvertake is for Tenet's own transport.
func (p Packet) MayOvertake(_ private.Key, sent any) bool {
	return private.Is[Packet](sent) && !slices.ContainsFunc(p.Messages, keepsOrder)
}

// keepsOrder reports whether a message should stay behind large ones. The protocol is
// safe in any order, and small reads and writes must not wait for a large value. But a
// hash that overtakes a value makes its receiver pull a second copy.
func keepsOrder(m Message) bool {
	switch m.(type) {
	case Put, Ack, Get, Got:
		return false
	}
	return true
}

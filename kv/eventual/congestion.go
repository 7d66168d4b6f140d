package eventual

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Congestion tells a node the peers for which much waits to be sent. It begins no
// sweep as their giver until it is told otherwise. A sweep that is slow looks like
// one that was lost, and each one beside it would make the link slower.
//
// To the protocol that is a loss of messages. The request has no answer.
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

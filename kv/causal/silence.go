package causal

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// suspect stops the pushes to a peer that has sent nothing for too long (action
// Suspect in spec/causal/Causal.tla). See Config.SkipSilent.
func (n *Node) suspect(peer machine.NodeID, out *machine.Output) {
	if at, silent := slices.BinarySearch(n.silent, peer); !silent && n.watches(peer) {
		out.Action = ActionSuspect
		n.silent = slices.Insert(slices.Clip(n.silent), at, peer)
	}
}

// heartbeat notes that a peer is alive, after any message from it. It is a step
// of its own if no handler has taken the message (action Heartbeat in
// spec/causal/Causal.tla).
func (n *Node) heartbeat(from machine.NodeID, out *machine.Output) {
	if !n.watches(from) {
		return
	}
	if out.Action == "" {
		out.Action = ActionHeartbeat
	}
	n.clearSuspicion(from)
	out.SetTimer(Timer{ActionSuspect, from})
}

func (n *Node) clearSuspicion(peer machine.NodeID) {
	if at, silent := slices.BinarySearch(n.silent, peer); silent {
		n.silent = slices.Concat(n.silent[:at], n.silent[at+1:])
	}
}

// watches reports whether the node times the silence of another.
func (n *Node) watches(id machine.NodeID) bool {
	return n.config.SkipSilent && slices.Contains(n.peers, id)
}

// Silent returns the peers to which pushes are suspended, in order. The caller
// must not modify the slice.
func (n *Node) Silent() []machine.NodeID { return n.silent }

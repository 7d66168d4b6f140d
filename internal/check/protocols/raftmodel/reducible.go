package raftmodel

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// reducible returns what a reduced search may rely on. Nodes with the same
// settings are symmetric, unless messages or requests name nodes, or the
// network tells them apart.
func (c *Config) reducible() *explore.Reducible {
	r := &explore.Reducible{Observed: observed}
	if c.Spare+c.Witnesses > 0 || c.Changes != nil || c.Transferring != nil || c.Cut != nil || c.Sides != nil || c.Disks != nil {
		return r
	}
	r.Symmetric = explore.Alike(c.nodes(), func(id machine.NodeID) string {
		if slices.Contains(c.Snapshotting, id) || slices.Contains(c.Losing, id) {
			return fmt.Sprint(id) // snapshots name their node
		}
		return fmt.Sprint(bounds.Among(c.Campaigning, id), bounds.Among(c.Readers, id), bounds.Among(c.Crashing, id), slices.Contains(c.PreVote, id), slices.Contains(c.CheckQuorum, id))
	})
	return r
}

// observed returns what VoteIsDurable, AcknowledgementIsDurable and
// ForwardedReadSeen read of an envelope.
func observed(n *explore.Node, e explore.Envelope) string {
	if term, votedFor := voteIn(e); term != 0 {
		return fmt.Sprint("vote ", e.From, term, votedFor)
	}
	switch m := e.Message.(type) {
	case raft.AppendResponse:
		if !m.Rejected && Leads(n) && m.Term == NodeOf(n).Term() {
			return fmt.Sprint("acknowledgement ", e.From, m.Index)
		}
	case raft.ReadResponse:
		return fmt.Sprint("read ", m.ID)
	}
	return ""
}

package multipaxosmodel

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
)

// reducible returns what a reduced search may rely on. Ballots are ordered by
// the IDs of their proposers, so only nodes that never begin a ballot can be
// symmetric. They are if they have the same settings, unless messages or
// requests name nodes, or the network tells them apart.
func (c *Config) reducible() *explore.Reducible {
	r := &explore.Reducible{Observed: observed}
	if c.Founders < c.Nodes || c.Lost != nil || c.Changes != nil || c.Transferring != nil || c.Cut != nil || c.Disks != nil {
		return r
	}
	r.Symmetric = explore.Alike(c.nodes(), func(id machine.NodeID) string {
		if bounds.Among(c.Campaigning, id) || slices.Contains(c.Snapshotting, id) {
			return fmt.Sprint(id)
		}
		return fmt.Sprint(bounds.Among(c.Readers, id), bounds.Among(c.Crashing, id))
	})
	return r
}

// observed returns what PromiseIsDurable, MoreSeen and ForwardedReadSeen read of
// an envelope.
func observed(_ *explore.Node, e explore.Envelope) string {
	if _, is := e.Message.(multipaxos.ReadResponse); is {
		return "read"
	}
	if b := relied(e.Message); b.Round > 0 {
		promise, _ := e.Message.(multipaxos.Promise)
		return fmt.Sprint(e.From, b, promise.More)
	}
	return ""
}

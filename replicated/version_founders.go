package replicated

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// A founder that has never started cannot announce a version. It has no data and
// nobody relies on it, so it is treated like a member that is added after the
// check: if its version is too low, it stops at the entry with the requirement.

// absentFounders returns the founders that have announced no version, if all other
// voters and witnesses confirm that these have never taken part. Otherwise it
// returns nil: a member that is only down may have an older version.
func (n *Node) absentFounders(ctx context.Context) []machine.NodeID {
	founders := n.identity().Nodes
	var absent, others []machine.NodeID
	n.withComparer(func(c *comparing) {
		for _, m := range slices.Concat(c.members.Members, c.members.Outgoing) {
			p := c.peer(m.ID)
			switch {
			case p != nil && p.epoch == 0 && slices.Contains(founders, m.ID):
				absent = append(absent, m.ID)
			case m.ID != c.id && m.Kind != Learner:
				others = append(others, m.ID)
			}
		}
	})
	if len(absent) == 0 || !n.host.Internal(private.Key{}).NeverJoined(ctx, absent, others) {
		return nil
	}
	return absent
}

// Withholds keeps the leader's messages from a founder until its handshake shows a
// release after 20c9781, which would skip the requirement instead of stopping.
// Ignoring the founder is not enough: the first probe of a log carries entries.
func (n application) Withholds(_ private.Key, to machine.NodeID) bool {
	if n.comparing.required.Load() == 0 || n.host.Upgraded(to) {
		return false
	}
	return n.view.Load().leader == n.config.ID && slices.Contains(n.identity().Nodes, to)
}

// reportWithheld logs why a founder that has sent a message gets no entries.
func (n application) reportWithheld(from machine.NodeID) {
	if !n.Withholds(private.Key{}, from) {
		return
	}
	if _, logged := n.comparing.withheld.LoadOrStore(from, true); !logged {
		n.config.Logger.Error("a member gets no entries, because it runs release 20c9781 and the log requires a later version: upgrade it",
			"group", n.number, "member", from, "required", n.comparing.required.Load())
	}
}

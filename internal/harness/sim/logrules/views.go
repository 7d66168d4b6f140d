package logrules

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery/vr"
)

// viewRules is what the rules of package vr keep across views.
type viewRules struct {
	adopted time.Duration // when the node last adopted the log of a view
}

func (n *Node) checkViews(in machine.Input, m *vr.Node, before position, out *machine.Output) {
	received, _ := in.(machine.Receive)
	if p, ok := received.Message.(vr.Prepare); ok {
		n.start = p.Start
	}
	for _, record := range out.Records {
		if _, ok := record.(vr.Adopted); !ok {
			continue
		}
		n.views.adopted = n.now
		if m.State().Last < n.start {
			n.failf("logs agree", "adopts view %d with %d entries, but the view began with %d", n.last.term, m.State().Last, n.start)
		}
	}
	for _, s := range out.Sends {
		n.checkViewSend(s.Message, before)
	}
	if out.Action == "Heartbeat" && n.last.leads && len(n.owed) == 0 && n.last.commit == m.State().Last {
		n.checkDrained("uncommitted", field(m, "pending").Int())
	}
}

func (n *Node) checkViewSend(m machine.Message, before position) {
	switch m := m.(type) {
	case vr.Beat:
		if m.Behind && !n.timers.retry {
			n.failf(roleTimers, "is catching up without a retry timer")
		}
	case vr.Confirm:
		if g := n.group; m.View != n.last.term || m.Current && g.commitTerm <= m.View && m.Commit < g.committed {
			n.failf(freshReads, "sends %v in view %d, but view %d has committed %d", m, n.last.term, g.commitTerm, g.committed)
		}
	case vr.Prepare:
		if n.group.Chain && n.last.leads && !before.leads && len(m.Chain) < len(n.group.Members) && n.now-n.views.adopted < n.group.Lease {
			n.failf(freshReads, "starts the chain %v after %v, while another node may have a lease", m.Chain, n.now-n.views.adopted)
		}
	}
}

// checkView checks that a view change ends with the most recent log of a majority.
func (n *Node) checkView(length uint64) {
	valid := n.logs[n.id].Normal == n.last.term // the view needed no change
	for _, best := range n.logs {
		valid = valid || best.Op == length && n.last.isQuorum(func(id machine.NodeID) bool {
			s, reported := n.logs[id]
			return reported && slices.Compare([]uint64{s.Normal, s.Op}, []uint64{best.Normal, best.Op}) <= 0
		})
	}
	if !valid {
		n.failf(backedByQuorum, "begins view %d with %d entries, expected the most recent log of a majority of %+v", n.last.term, length, n.logs)
	}
}

package replicated

import (
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// retention bounds the results that sessions keep for clients that were closed or
// have crashed, and so never acknowledge their last commands. It has room for
// two results of the largest size.
var retention = rsm.Retention{Bytes: 2 * MaxCommand, Idle: 10_000}

func (n *Node) retention() rsm.Retention {
	return rsm.Retention{Bytes: uint64(n.rt.Scale(int(retention.Bytes))), Idle: retention.Idle}
}

// maxReclaimed is how many sessions are freed in one election timeout.
const maxReclaimed = 4096

// Publishing starts reclaim if the sessions keep too much. The applier's lock is
// held.
func (n applierOwner) Publishing() {
	if n.applier.Replica.ResultBytes() > n.retention().Bytes && n.snapshots.reclaiming.CompareAndSwap(false, true) {
		n.rt.Reach(markReclaimed)
		n.background.Go(n.rt, n.reclaim)
	}
}

// reclaim runs until the results are within the bound. Only the leader proposes
// entries, but any node may become the leader.
func (n *Node) reclaim() {
	retention := n.retention()
	for done := false; !done && n.sleep(); {
		var entries []rsm.Command
		err := n.applier.Look(func() {
			replica := n.applier.Replica
			if done = replica.ResultBytes() <= retention.Bytes; done {
				n.snapshots.reclaiming.Store(false) // before the next entry is applied
			}
			entries = replica.Reclaim(retention, session.Now(n.rt), maxReclaimed)
		})
		if err != nil {
			return // the node stops
		}
		// While entries wait to be applied, these may be among them.
		if s, ok := n.logNow(); ok && s.Last-n.applier.Reached() < maxReclaimed {
			for _, e := range entries {
				n.proposeOwn(string(e.AppendTo(nil)))
			}
		}
	}
}

// proposeOwn proposes an entry if this node leads. No caller waits for the outcome.
func (n *Node) proposeOwn(entry string) {
	if leader, _ := n.Leader(); leader == n.config.ID {
		n.group.Request(n.calls.ids.Next(), n.log.Propose(entry))
	}
}

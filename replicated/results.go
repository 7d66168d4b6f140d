package replicated

import "github.com/tenet-go/tenet/rsm"

// retention bounds the results that sessions keep for clients that were closed or
// have crashed, and so never acknowledge their last commands. It has room for
// two results of the largest size.
var retention = rsm.Retention{Bytes: 2 * MaxCommand, Idle: 10_000}

func (n *Node) retention() rsm.Retention {
	return rsm.Retention{Bytes: uint64(n.rt.Scale(int(retention.Bytes))), Idle: retention.Idle}
}

// maxReclaimed is how many sessions are freed in one election timeout.
const maxReclaimed = 4096

// boundResults starts reclaim if the sessions keep too much. The applier's lock is
// held.
func (n *Node) boundResults() {
	if n.applier.replica.ResultBytes() > n.retention().Bytes && n.snapshots.reclaiming.CompareAndSwap(false, true) {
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
		err := n.applier.look(func() {
			replica := n.applier.replica
			if done = replica.ResultBytes() <= retention.Bytes; done {
				n.snapshots.reclaiming.Store(false) // before the next entry is applied
			}
			entries = replica.Reclaim(retention, now(n.rt), maxReclaimed)
		})
		if err != nil {
			return // the node stops
		}
		// While entries wait to be applied, these may be among them.
		if s, ok := n.logNow(); ok && s.Last-n.applier.reached() < maxReclaimed {
			for _, e := range entries {
				n.proposeOwn(string(e.AppendTo(nil)))
			}
		}
	}
}

// proposeOwn proposes an entry if this node leads. No caller waits for the outcome.
func (n *Node) proposeOwn(entry string) {
	if leader, _ := n.Leader(); leader == n.config.ID {
		id := n.calls.add(call{})
		n.calls.take(id)
		n.group.Request(id, n.log.Propose(entry))
	}
}

// reclaimed returns an outcome as a session must take it. A session never
// acknowledges a command that waits. So Freed means that the leader has reclaimed
// its results, and no retry in this session would succeed.
func reclaimed(o rsm.Outcome) rsm.Outcome {
	if o.Kind == rsm.Freed {
		o.Kind = rsm.Expired
	}
	return o
}

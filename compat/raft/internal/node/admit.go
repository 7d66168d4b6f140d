package node

import (
	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/wire"
	core "github.com/tenet-go/tenet/raft"
)

// A server that has lost its stores must not vote or acknowledge as if it had
// never done so. But it looks the same as a new server. So these rules hold for
// each blank server:
//
//   - It votes only in the first election of a cluster.
//   - If a leader finds it, it goes through the core's repair.
//
// One of two voters is exempt. The other has every committed entry and has taken
// part in every election, and a repair could not commit without both.

// admit applies these rules to a request.
func (n *Node) admit(rpc raft.RPC, request wire.Request) {
	if n.core.VotedFor() != core.None {
		n.inbound.voted = true
	}
	mayHaveForgotten := n.isBlank() && !request.Pair

	switch m := request.Message.(type) {
	case core.VoteRequest:
		if mayHaveForgotten && m.LastIndex > 1 || n.core.Repairing() {
			n.complain("this server cannot vote until a leader has sent it the log, since it may have lost its stores: "+
				"start a majority of the other voters, or use RecoverCluster if they are lost", "candidate", request.From)
			n.respond(rpc, nil, nil)
			return
		}
	case core.AppendRequest:
		if m.Term >= n.core.Term() && (mayHaveForgotten || n.lacksAcknowledged(request)) {
			n.beginRepair(rpc, request)
			return
		}
	case core.SnapshotRequest:
		if mayHaveForgotten {
			n.respond(rpc, nil, nil) // the next AppendRequest begins the repair
			return
		}
		n.receiveSnapshot(rpc, request, m)
		return
	}
	n.deliver(rpc, request)
}

// isBlank reports whether the server has at most a first configuration, which
// many programs store whenever they find no state.
func (n *Node) isBlank() bool {
	last, _ := n.core.Last()
	return last <= 1 && !n.inbound.voted && !n.core.Repairing()
}

// lacksAcknowledged reports whether the leader has an acknowledgment of entries
// that the server lacks, as after its disk was replaced by an old copy.
func (n *Node) lacksAcknowledged(request wire.Request) bool {
	last, _ := n.core.Last()
	return last < request.Acknowledged && !request.Pair && !n.core.Repairing()
}

func (n *Node) beginRepair(rpc raft.RPC, request wire.Request) {
	if request.Acknowledged > 0 {
		n.env.Logger.Warn("this server has lost logs that it had acknowledged, and does not vote until it has them again",
			"leader", request.From, "acknowledged", request.Acknowledged)
	}
	nonce := n.env.Rand.Uint64() | 1
	stores := n.env.Stores
	n.restartCore(
		func() error { return stores.BeginRepair(nonce) },
		func(err error) {
			if err != nil || n.core == nil {
				n.respond(rpc, nil, err)
				return
			}
			n.deliver(rpc, request)
		},
	)
}

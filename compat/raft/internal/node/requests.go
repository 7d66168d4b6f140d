package node

import (
	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/future"
)

// requests wait for the next Settle, or until the core can take them. The caller
// of the node limits their number.
type requests struct {
	proposals []*future.Future
	// refused is the command of a proposal for which the core had no room.
	refused   string
	backup    []BackupPart
	reads     []*future.Future
	transfers []*Transfer
	changes   []*Change

	// confirmations are changes that are committed, and wait for the FSM.
	confirmations []*future.Future
	// retired says that this leader has lost its vote, which is not yet reported.
	retired bool
}

// Transfer is a request to transfer leadership.
type Transfer struct {
	// To is "" for any voter that has the whole log.
	To     raft.ServerID
	Future *future.Future
}

// Propose appends f.Log, and finishes f when the FSM has applied it.
func (n *Node) Propose(f *future.Future) {
	n.requests.proposals = append(n.requests.proposals, f)
}

// VerifyLeader finishes f when a quorum has confirmed that this server leads.
func (n *Node) VerifyLeader(f *future.Future) {
	n.requests.reads = append(n.requests.reads, f)
}

// Transfer transfers leadership.
func (n *Node) Transfer(t *Transfer) {
	n.requests.transfers = append(n.requests.transfers, t)
}

// refuseRequests fails the requests that wait at a server that does not lead.
// None of them has had an effect.
func (n *Node) refuseRequests() {
	if n.lead != nil || n.restart.hidden {
		return
	}
	err := raft.ErrNotLeader
	if n.stopped {
		err = raft.ErrRaftShutdown
	}
	r := &n.requests
	n.finishAll(r.proposals, err)
	n.finishAll(r.reads, err)
	for _, part := range r.backup {
		n.finish(part.Future, err)
	}
	for _, transfer := range r.transfers {
		n.finish(transfer.Future, err)
	}
	for _, change := range r.changes {
		n.finish(change.Future, err)
	}
	*r = requests{confirmations: r.confirmations, retired: r.retired}
}

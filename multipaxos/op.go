package multipaxos

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The requests. Node.Check returns the reason why a request would be refused. A
// refused request is never answered. The host chooses the ID of a request. It
// must not be 0, which means no request, and no other request of this node that
// waits for its answer may have it.
type (
	// Propose asks the leader to have a command chosen in the next free slot. Its
	// outcome is told by ApplyEntries if it is applied, or else by the reply
	// NotApplied or Unknown. Until then its ID is in use.
	Propose struct{ Data string }
	// ProposeAll asks the leader to have several commands chosen, each in the slot
	// after the one before. The first one gets the ID of the request, and each of
	// the others the next ID. So as many IDs are in use as there are commands. If
	// the leader changes, a later command can be chosen without an earlier one.
	ProposeAll struct{ Data []string }
	// Read asks up to which slot a node must have applied the log to answer a
	// read that begins now. The answer is ReadAt or ReadFailed. If another node
	// leads, there may be no answer. The ID must never have been used for a read
	// at this node, not even before a crash: an old answer may still be on its
	// way.
	Read struct{}
	// TakeSnapshot says that the application has made a snapshot of its state
	// durable, as it was after the entry at Snapshot.Index. It is answered by
	// SnapshotTaken, after which earlier snapshots are not needed to recover.
	TakeSnapshot struct{ Snapshot machine.Blob }
	// ReplaceSnapshot is a TakeSnapshot for the index of the newest snapshot,
	// whose bytes it replaces. The specification knows a snapshot only by its
	// position in the log, so its models do not make this request.
	ReplaceSnapshot TakeSnapshot
	// TransferLeadership asks the leader to transfer its leadership to the node
	// To. If To is None, the target is the first node that answers and has all
	// entries. The answer is LeadershipTransferred or TransferFailed, after one
	// election timeout at most. Until then Check refuses proposals.
	TransferLeadership struct{ To machine.NodeID }
	// Change asks the leader to make these nodes the members. It waits until the
	// voters that are added have caught up, and quorums of the new voters answer.
	// The answer is Changed, NotApplied or Unknown.
	Change struct {
		// Members are voters and learners, in the order of their numbers. The slice
		// must not be changed afterwards.
		Members []replog.Member
		// Phase2 is how many voters are a quorum of phase 2. Phase 1 then needs all
		// others and one more. 0 means majorities, whatever the quorums were before.
		Phase2 int
	}
)

func (o Propose) String() string      { return fmt.Sprintf("propose %q", o.Data) }
func (o ProposeAll) String() string   { return fmt.Sprintf("propose %q", o.Data) }
func (Read) String() string           { return "read" }
func (o TakeSnapshot) String() string { return fmt.Sprintf("took snapshot %v", o.Snapshot) }
func (o TransferLeadership) String() string {
	if o.To == None {
		return "transfer leadership"
	}
	return fmt.Sprintf("transfer leadership to %d", o.To)
}

func (o Change) String() string {
	return fmt.Sprintf("change to %v", o.Members) + unlessZero(", phase 2 by %d", o.Phase2)
}

func (o ReplaceSnapshot) String() string { return TakeSnapshot(o).String() + ", as a replacement" }

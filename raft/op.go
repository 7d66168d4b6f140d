package raft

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
	// Propose asks the leader to append a command to the log. Its outcome is
	// told by ApplyEntries if it is applied, or else by the reply NotApplied or
	// Unknown. Until then its ID is in use.
	Propose struct{ Data string }
	// ProposeAll asks the leader to append several commands in order. The first
	// one gets the ID of the request, and each of the others the next ID. So as
	// many IDs are in use as there are commands.
	ProposeAll struct{ Data []string }
	// Read asks up to which index a node must have applied the log to answer a
	// read that begins now. The answer is ReadAt or ReadFailed. If another node
	// leads, there may be no answer. The ID must never have been used for a
	// read at this node, not even before a crash: an old answer may still be on
	// its way.
	Read struct{}
	// TakeSnapshot says that the application has made a snapshot of its state
	// durable, as it was after the entry at Index. It is answered by
	// SnapshotTaken, after which earlier snapshots are not needed to recover.
	// The host finds the bytes of the snapshot by Index and Handle.
	TakeSnapshot struct {
		Index  Index
		Size   uint64
		Handle uint64
	}
	// ReplaceSnapshot is a TakeSnapshot for the index of the newest snapshot,
	// whose bytes it replaces. The specification knows a snapshot only by its
	// position in the log, so its models do not make this request.
	ReplaceSnapshot TakeSnapshot
	// TransferLeadership asks the leader to transfer its leadership to the node
	// To (thesis §3.10). If To is None, the target is the first node that
	// answers and has all entries. The answer is LeadershipTransferred or
	// TransferFailed, after one election timeout at most. Until then Check
	// refuses proposals.
	TransferLeadership struct{ To machine.NodeID }
	// ChangeMembers asks the leader to make these nodes the members. They are
	// in the order of their numbers. The answer is MembersChanged, or Unknown if
	// the node stops leading or another change replaces this one. There is none
	// until the new voters, and a majority of all, have caught up.
	ChangeMembers struct{ Members []replog.Member }
)

func (o ChangeMembers) String() string { return "change members to " + named(o.Members) }
func (o Propose) String() string       { return fmt.Sprintf("propose %q", o.Data) }
func (o ProposeAll) String() string    { return fmt.Sprintf("propose %q", o.Data) }
func (o Read) String() string          { return "read" }
func (o TransferLeadership) String() string {
	if o.To == None {
		return "transfer leadership"
	}
	return fmt.Sprintf("transfer leadership to %d", o.To)
}
func (o TakeSnapshot) String() string {
	return fmt.Sprintf("took a snapshot at %d, %d bytes, handle %d", o.Index, o.Size, o.Handle)
}

func (o ReplaceSnapshot) String() string { return TakeSnapshot(o).String() + ", as a replacement" }

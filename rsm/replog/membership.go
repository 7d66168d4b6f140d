package replog

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Changeable is a Protocol that supports membership changes. Its machines
// implement ChangeableNode.
//
// A new node starts with empty storage and a node ID that the cluster has never
// used. It knows no members, and stays passive until another node contacts it.
// It receives the log as a learner, and counts toward quorums only after it has
// caught up.
type Changeable interface {
	Protocol
	// Change returns a request to replace the membership. members must be
	// sorted by node ID. Only the leader accepts it. The leader refuses it
	// during the irreversible phase of another change, and replaces a change
	// that is still waiting for nodes to catch up.
	//
	// The Answer is Done when the membership is committed. After Unknown it is
	// safe to retry: a change to the current membership returns Done.
	Change(members []Member) machine.Op
}

// ChangeableNode is the machine of a Changeable protocol.
type ChangeableNode interface {
	Node
	// Membership returns the newest members that the node knows. It is called
	// after each burst of inputs, and does not allocate. The slices never change.
	Membership() Membership
}

// Membership describes the members of a log.
type Membership struct {
	// Index is the log index of this membership, or 0 for the initial one.
	Index uint64
	// Members is sorted by node ID. It is empty on a joining node.
	Members []Member
	// Outgoing is the previous membership, while a joint configuration also
	// needs its quorum.
	Outgoing []Member
	// Changing means that the membership is not known to be committed, or is an
	// intermediate step.
	Changing bool
	// Removed means that the removal of this node is committed.
	Removed bool
}

// Equal reports whether all fields are equal.
func (m Membership) Equal(o Membership) bool {
	return m.Index == o.Index && m.Changing == o.Changing && m.Removed == o.Removed &&
		slices.Equal(m.Members, o.Members) && slices.Equal(m.Outgoing, o.Outgoing)
}

// Member is a node of a Membership.
type Member struct {
	ID   machine.NodeID
	Kind Kind
	// Address is for the host. The log stores and replicates it, but does not
	// interpret it. It is "" in the initial membership.
	Address string
}

// Kind determines whether a member votes and whether it stores the data.
type Kind uint8

// The kinds of members.
const (
	// Voter stores the data, counts toward quorums, and can become leader.
	Voter Kind = iota
	// Learner stores the data, but does not count toward quorums.
	Learner
	// Witness counts toward quorums, but stores no data and applies nothing. A
	// member cannot change to or from this kind. A log without witness support
	// refuses the change.
	Witness
)

func (k Kind) String() string {
	if k > Witness {
		return fmt.Sprintf("kind %d", uint8(k))
	}
	return [...]string{"voter", "learner", "witness"}[k]
}

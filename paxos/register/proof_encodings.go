//go:build proof

package register

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Cells and quorum systems travel as strings, which the verifier cannot look into.
// So it knows what a string means only through the assumed contracts of this file.
// TestTheoremsHoldInRuns evaluates them.

// meanings are functions of which the verifier knows nothing else.
type meanings struct {
	cell      proof.Map[string, cell]
	hasChange proof.Map[changeIn, bool]
	isSystem  proof.Map[string, bool]
	hasMember proof.Map[memberOf, bool]
	// These are for proof_rounds.go.
	epoch, firstRound proof.Map[uint64, uint64]
}

// cell is a Cell without its changes. ok is false if the string is no cell.
type cell struct {
	ok, deleted bool
	value       string
	Membership
}

type changeIn struct {
	cell   string
	change paxos.Ballot
}

type memberOf struct {
	system string
	node   machine.NodeID
}

var meaning = decoders()

//proof:trusted decoders what a string or a round stands for depends on nothing else
func decodersContract() meanings { return decoders() }

// decoders is executed only as compiled code.
func decoders() meanings {
	return meanings{
		cell: func(encoded string) cell {
			c, err := Decode(encoded)
			return cell{err == nil, c.Deleted, c.Value, c.Membership}
		},
		hasChange: func(in changeIn) bool {
			c, _ := Decode(in.cell)
			return slices.Contains(c.Changes, in.change)
		},
		isSystem: func(encoded string) bool {
			_, err := quorum.Decode(encoded)
			return err == nil
		},
		hasMember: func(of memberOf) bool {
			s, _ := quorum.Decode(of.system)
			return slices.Contains(s.Listed(), of.node)
		},
		epoch:      func(round uint64) uint64 { return round / EpochRounds },
		firstRound: func(epoch uint64) uint64 { return epoch * EpochRounds },
	}
}

func cellOf(encoded string) cell {
	if encoded == "" {
		return cell{ok: true}
	}
	return meaning.cell(encoded)
}

func hasChange(encoded string, change paxos.Ballot) bool {
	return meaning.hasChange(changeIn{encoded, change})
}

func isMember(encoded string, id machine.NodeID) bool {
	return meaning.isSystem(encoded) && meaning.hasMember(memberOf{encoded, id})
}

func (c cell) isWellFormed() bool { return c.ok && c.Membership.isWellFormed() }

func (m Membership) isWellFormed() bool {
	if m.Epoch == 0 {
		return m == Membership{}
	}
	return m.Epoch <= LastEpoch && meaning.isSystem(m.Nodes) && meaning.isSystem(m.Former)
}

func lists(changes []paxos.Ballot, change paxos.Ballot) bool {
	return proof.Exists(0, len(changes), func(i int) bool { return changes[i] == change })
}

// encodes reports whether a string is the encoding of a cell, as far as one change goes.
func encodes(encoded string, c Cell, change paxos.Ballot) bool {
	hasFields := cellOf(encoded) == cell{true, c.Deleted, c.Value, c.Membership}
	return hasFields && hasChange(encoded, change) == lists(c.Changes, change)
}

//proof:trusted Decode it has no effects, and returns the cell that was encoded
func decodeContract(encoded string, n *provedNode) (Cell, error) {
	c, err := Decode(encoded)
	proof.Assert("Decode accepts the cells", (err == nil) == cellOf(encoded).ok)
	if err == nil {
		proof.Assert("Decode returns the cell", encodes(encoded, c, n.witness))
	}
	return c, err
}

//proof:trusted (Cell).encode it has no effects, and `Decode` accepts its result
func encodeContract(c Cell, n *provedNode) string {
	proof.Assert("the cell has an encoding", c.Epoch <= LastEpoch && (!c.Deleted || c.Value == ""))
	encoded := c.encode()
	stored := Cell{Value: c.Value, Changes: c.Changes, Deleted: c.Deleted}
	if c.Epoch > 0 { // the nodes of the first epoch are left out
		stored.Membership = c.Membership
	}
	proof.Assert("encode returns the cell's string", encodes(encoded, stored, n.witness))
	return encoded
}

//proof:trusted membershipOf it has no effects, and agrees with `Decode`
func membershipContract(encoded string) Membership {
	proof.Assert("the string is a cell", cellOf(encoded).ok)
	m := membershipOf(encoded)
	proof.Assert("the membership is that of the cell", m == cellOf(encoded).Membership)
	return m
}

// A quorum.System is known by its encoding. The constants Members, Phase1 and Phase2
// of the rules are by definition what the system with that encoding says.

//proof:trusted quorum.Decode it has no effects, and returns the system with that encoding
func systemContract(encoded string) (quorum.System, error) {
	s, err := quorum.Decode(encoded)
	proof.Assert("Decode accepts the systems", (err == nil) == meaning.isSystem(encoded))
	proof.Assert("the system has that encoding", err != nil || s.Encoded() == encoded)
	return s, err
}

//proof:trusted (quorum.System).Has it has no effects, and depends only on the system's encoding
func hasContract(s quorum.System, id machine.NodeID) bool {
	has := s.Has(id)
	proof.Assert("the node is a member", has == isMember(s.Encoded(), id))
	return has
}

//proof:trusted (quorum.System).Add it has no effects, and adds just that node, if it is a member
func addContract(s quorum.System, votes quorum.Set, id machine.NodeID) quorum.Set {
	more := s.Add(votes, id)
	proof.Assert("no other node is added",
		proof.Holds(`\A a \in Nodes : Counts($1, $2, a) => a = $4 \/ Counts($1, $3, a)`, system(s.Encoded()), more, votes, id))
	proof.Assert("a member is added", !isMember(s.Encoded(), id) || proof.Holds(`Counts($1, $2, $3)`, system(s.Encoded()), more, id))
	return more
}

//proof:trusted (quorum.System).Phase1 each set that it accepts intersects each that `Phase2` accepts
func phase1Contract(s quorum.System, votes quorum.Set) bool {
	ok := s.Phase1(votes)
	proof.Assert("the set is a quorum of phase 1", !ok || votes != 0 && proof.Holds(`<<$1, $2>> \in Phase1`, system(s.Encoded()), votes))
	return ok
}

//proof:trusted (quorum.System).Phase2 it has no effects, and the sets that it accepts are the quorums of phase 2
func phase2Contract(s quorum.System, votes quorum.Set) bool {
	ok := s.Phase2(votes)
	proof.Assert("the set is a quorum of phase 2", !ok || votes != 0 && proof.Holds(`<<$1, $2>> \in Phase2`, system(s.Encoded()), votes))
	return ok
}

//proof:contract (Cell).changed
func changedContract(c Cell, by paxos.Ballot, value string, n *provedNode) Cell {
	change := n.witness
	after := c.changed(by, value)
	proof.Assert("only the value is new", after.Value == value && !after.Deleted && after.Membership == c.Membership)
	switch {
	case change == by:
		proof.Assert("the cell has the change", lists(after.Changes, change))
	case change.Proposer != by.Proposer:
		proof.Assert("the cell keeps the changes of other nodes", lists(after.Changes, change) == lists(c.Changes, change))
	default:
		proof.Assert("the cell has no other new change", !lists(after.Changes, change) || lists(c.Changes, change))
	}
	return after
}

// leavingContract leaves the result open: any node may get any true message.
//
//proof:contract (Membership).leaving
func leavingContract(m Membership) []machine.NodeID {
	proof.Assert("the membership is well formed", m.isWellFormed())
	return m.leaving()
}

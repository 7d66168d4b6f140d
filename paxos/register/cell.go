package register

import (
	"slices"
	"sort"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Cell is what acceptors vote for: the value of the register, and the last change of
// each node that is in it. By these a node finds out whether its change has taken
// effect, however many others came after it.
type Cell struct {
	Value string
	// Changes are named by the ballots in which nodes made them. There is at most one
	// of each node, and they are in the order of the nodes.
	Changes []paxos.Ballot
	// Deleted says that the register is deleted. It has no value then, and no state
	// comes after this one.
	Deleted bool
	// Membership is that of the epoch in which the cell is proposed. If it is of the
	// next epoch, this is a move, and no state comes after it in its own.
	Membership
}

// changed returns the cell after a change, which is named by the ballot of the node
// that made it.
func (c Cell) changed(by paxos.Ballot, value string) Cell {
	at, found := c.place(by.Proposer)
	changes := slices.Clone(c.Changes)
	if found {
		changes[at] = by
	} else {
		changes = slices.Insert(changes, at, by)
	}
	return Cell{Value: value, Changes: changes, Membership: c.Membership}
}

// deleted returns the cell after the register was deleted. The changes stay in it:
// their nodes may not know yet that they have taken effect.
func (c Cell) deleted() Cell {
	return Cell{Changes: c.Changes, Deleted: true, Membership: c.Membership}
}

// has reports whether a change is in the cell.
func (c Cell) has(change paxos.Ballot) bool { return slices.Contains(c.Changes, change) }

// place returns the index that the change of a node has, or would have.
func (c Cell) place(node machine.NodeID) (at int, found bool) {
	at = sort.Search(len(c.Changes), func(i int) bool { return c.Changes[i].Proposer >= node })
	return at, at < len(c.Changes) && c.Changes[at].Proposer == node
}

// encode returns the cell as a value of Paxos. The register in the beginning, which
// is empty and was never changed, is "".
func (c Cell) encode() string {
	if c.Value == "" && len(c.Changes) == 0 && !c.Deleted && c.Epoch == 0 {
		return ""
	}
	b := make([]byte, 0, 64)
	if c.Deleted {
		b = append(b, isDeleted...)
	}
	if c.Epoch > 0 {
		b = c.appendTo(append(b, hasMoved...))
	}
	b = wire.AppendList(b, c.Changes)
	return string(wire.AppendString(b, c.Value))
}

func (m Membership) appendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendString(wire.AppendString(wire.AppendUint(b, m.Epoch), m.Nodes), m.Former), m.Note)
}

// isDeleted and hasMoved begin the encodings of such registers. Others begin with the
// number of their changes, which is at most that of the nodes of a quorum.System.
const isDeleted, hasMoved = "\x7f", "\x7e"

// Decode returns the cell for which an acceptor has voted. No vote is the empty cell.
func Decode(encoded string) (Cell, error) {
	if encoded == "" {
		return Cell{}, nil
	}
	encoded, deleted := strings.CutPrefix(encoded, isDeleted)
	encoded, moved := strings.CutPrefix(encoded, hasMoved)
	r := wire.InPlace([]byte(encoded))
	var m Membership
	if moved {
		m = Membership{r.Uvarint("the epoch"), r.String("the nodes"), r.String("the former nodes"), r.String("the note")}
		if m.Epoch == 0 || m.Epoch > LastEpoch {
			r.Fail("the epoch is %d, expected 1 to %d", m.Epoch, LastEpoch)
		}
	}
	changes := make([]paxos.Ballot, r.CountOf("the number of changes", 2))
	for i := range changes {
		changes[i] = readBallot(r)
	}
	c := Cell{Value: r.String("the value"), Changes: changes, Deleted: deleted, Membership: m}
	if !moved && len(changes) > quorum.MostMembers {
		r.Fail("there are changes of %d nodes, expected at most %d", len(changes), quorum.MostMembers)
	}
	if deleted && c.Value != "" {
		r.Fail("a deleted register has the value %q", c.Value)
	}
	return c, r.End()
}

// membershipOf returns that of a cell that acceptors have voted for.
func membershipOf(encoded string) Membership {
	if !strings.HasPrefix(strings.TrimPrefix(encoded, isDeleted), hasMoved) {
		return Membership{}
	}
	return mustDecode(encoded).Membership
}

func readBallot(r *wire.Reader) paxos.Ballot {
	return paxos.Ballot{Round: r.Uvarint("the round"), Proposer: r.Node()}
}

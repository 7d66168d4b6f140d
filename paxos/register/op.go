package register

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// The requests of clients. A node has one at a time.
type (
	// Read asks for the value. The result is Value.
	Read struct{}
	// Change asks for the value in order to change it. The result is Held.
	Change struct{}
	// Write changes the value that was returned by Held. The result is Written or
	// Lost.
	Write struct {
		// Ballot is that of Held.
		Ballot paxos.Ballot
		Value  string
	}
	// Delete ends the register for good. The result is Deleted.
	Delete struct{}
	// Move gives the register to other nodes, unless another move ends the epoch of
	// the node first. The result is Moved. The nodes must have joined: if no quorum
	// of them ever answers, the register is lost.
	Move struct {
		// Nodes is the encoding of a quorum.System that has the node which is asked.
		// If it is "", the node only completes a move that it finds.
		Nodes string
		// From, if it is not "", are the nodes that the register must have. If the
		// node knows of others, it only completes a move too.
		From string
		// Note is kept with the nodes, for their addresses.
		Note string
	}
)

// The results.
type (
	// Value answers Read.
	Value struct{ Value string }
	// Held answers Change. The ballot is open until the client writes, or somebody
	// asks the same node for something else.
	Held struct {
		Ballot paxos.Ballot
		Value  string
	}
	// Written says that the write has taken effect.
	Written struct{}
	// Lost says that the write has had no effect, and never will, because another
	// change came first. Begin again with Change.
	Lost struct{}
	// Deleted says that the register is deleted. It answers Delete, and also Read,
	// Change and Move.
	Deleted struct{}
	// Moved answers Move with the nodes that have the register, as an encoding of a
	// quorum.System. A quorum of them has accepted its state, so that no others are
	// needed any more.
	Moved struct{ Nodes string }
	// Elsewhere answers any request: the register has moved away from this node. A
	// Write or Delete has had no effect, and never will.
	Elsewhere struct{}
)

func (Read) String() string      { return "read" }
func (Change) String() string    { return "change" }
func (o Write) String() string   { return fmt.Sprintf("write %q in %v", o.Value, o.Ballot) }
func (r Value) String() string   { return fmt.Sprintf("value %q", r.Value) }
func (r Held) String() string    { return fmt.Sprintf("held %v, value %q", r.Ballot, r.Value) }
func (Written) String() string   { return "written" }
func (Lost) String() string      { return "lost" }
func (Delete) String() string    { return "delete" }
func (Deleted) String() string   { return "deleted" }
func (r Moved) String() string   { return "moved to " + describe(r.Nodes) }
func (Elsewhere) String() string { return "elsewhere" }

func (o Move) String() string {
	if o == (Move{}) {
		return "read the nodes"
	}
	text := "move to " + describe(o.Nodes)
	if o.From != "" {
		text += " from " + describe(o.From)
	}
	if o.Note != "" {
		text += " with " + o.Note
	}
	return text
}

// describe says in words what an encoded quorum.System is.
func describe(encoded string) string {
	if s, err := quorum.Decode(encoded); err == nil {
		return s.String()
	}
	return fmt.Sprintf("%q", encoded)
}

// The first byte of each request and result.
const (
	tagRead = iota + 1
	tagChange
	tagWrite
	tagValue
	tagHeld
	tagWritten
	tagLost
	tagDelete
	tagDeleted
	tagMove
	tagMoved
	tagElsewhere
)

// AppendTo appends the canonical encoding to b.
func (Read) AppendTo(b []byte) []byte { return append(b, tagRead) }

// AppendTo appends the canonical encoding to b.
func (Change) AppendTo(b []byte) []byte { return append(b, tagChange) }

// AppendTo appends the canonical encoding to b.
func (o Write) AppendTo(b []byte) []byte {
	return wire.AppendString(o.Ballot.AppendTo(append(b, tagWrite)), o.Value)
}

// AppendTo appends the canonical encoding to b.
func (r Value) AppendTo(b []byte) []byte { return wire.AppendString(append(b, tagValue), r.Value) }

// AppendTo appends the canonical encoding to b.
func (r Held) AppendTo(b []byte) []byte {
	return wire.AppendString(r.Ballot.AppendTo(append(b, tagHeld)), r.Value)
}

// AppendTo appends the canonical encoding to b.
func (Written) AppendTo(b []byte) []byte { return append(b, tagWritten) }

// AppendTo appends the canonical encoding to b.
func (Lost) AppendTo(b []byte) []byte { return append(b, tagLost) }

// AppendTo appends the canonical encoding to b.
func (Delete) AppendTo(b []byte) []byte { return append(b, tagDelete) }

// AppendTo appends the canonical encoding to b.
func (Deleted) AppendTo(b []byte) []byte { return append(b, tagDeleted) }

// AppendTo appends the canonical encoding to b.
func (o Move) AppendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendString(wire.AppendString(append(b, tagMove), o.Nodes), o.From), o.Note)
}

// AppendTo appends the canonical encoding to b.
func (r Moved) AppendTo(b []byte) []byte { return wire.AppendString(append(b, tagMoved), r.Nodes) }

// AppendTo appends the canonical encoding to b.
func (Elsewhere) AppendTo(b []byte) []byte { return append(b, tagElsewhere) }

package paxos

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// The requests, and their results.
type (
	// Propose asks a proposer to have a value chosen. The result is Chosen. If no
	// answer comes, ask again, at any proposer: only one value is ever chosen.
	Propose struct{ Value string }
	// Chosen answers Propose with the value that is chosen, which may be that of
	// another client.
	Chosen struct{ Value string }

	// Join tells an acceptor whether it may vote. The operator asks for it. The
	// result is Joined, once that is durable.
	//
	// An acceptor with empty storage does not vote, because it may have lost its
	// disk, and with it a promise. If the cluster is new, so that the acceptor
	// has never voted, ask each acceptor once to join with New. It is refused by
	// an acceptor that may vote already.
	//
	// If storage was replaced by an old copy, ask the acceptor to join without
	// New: it is the same as if the storage were empty.
	Join struct{ New bool }
	// Joined answers Join.
	Joined struct{}
)

func (o Propose) String() string { return fmt.Sprintf("propose %q", o.Value) }
func (r Chosen) String() string  { return fmt.Sprintf("chosen %q", r.Value) }
func (o Join) String() string {
	if o.New {
		return "join a new cluster"
	}
	return "join again"
}
func (Joined) String() string { return "joined" }

// The first byte of each request and result.
const (
	tagPropose = iota + 1
	tagChosen
	tagJoinOp
	tagJoined
)

// AppendTo appends the canonical encoding to b.
func (o Propose) AppendTo(b []byte) []byte { return wire.AppendString(append(b, tagPropose), o.Value) }

// AppendTo appends the canonical encoding to b.
func (r Chosen) AppendTo(b []byte) []byte { return wire.AppendString(append(b, tagChosen), r.Value) }

// AppendTo appends the canonical encoding to b.
func (o Join) AppendTo(b []byte) []byte { return wire.AppendBool(append(b, tagJoinOp), o.New) }

// AppendTo appends the canonical encoding to b.
func (Joined) AppendTo(b []byte) []byte { return append(b, tagJoined) }

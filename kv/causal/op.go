package causal

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The requests. A node refuses those for which Node.Check returns an error.
type (
	// Read asks for the values of a key. The answer is Found.
	Read struct {
		Key string
		// Session is what the client has seen.
		Session clock.Vector
	}
	// Write replaces values of a key. The answer is Written.
	Write struct {
		Key, Value string
		// Delete adds no value.
		Delete bool
		// Context is that of the values that are replaced: see ContextOf.
		Context clock.Vector
		// Blind replaces all values that the node shows, and those that it is
		// writing itself.
		Blind bool
		// Session is what the client has seen.
		Session clock.Vector
	}
	// SetPeers replaces Config.Nodes, until the node starts again. The time between
	// two digests to one peer stays as it is. The answer is Done.
	SetPeers struct{ Nodes []machine.NodeID }
)

// The answers.
type (
	// Found has the values of a key, in the order of Update.Compare. The client's
	// session must merge Seen.
	Found struct {
		Values []*Update
		Seen   clock.Vector
	}
	// Written says that a write is durable. The client's session must learn Dot.
	Written struct{ Dot clock.Dot }
	// Done says that SetPeers is done.
	Done struct{}
)

// The reasons for which a node refuses a request.
var (
	// ErrBehind means that the node does not show all that the session or the
	// context has seen. It may do so later.
	ErrBehind = errors.New("the node is behind the session")
	// ErrTooLarge means that a key is longer than MaxKey, or a value than MaxValue.
	ErrTooLarge = errors.New("too large")
	// ErrLost means that a peer knows of updates of this node that the node does not
	// have: its storage was lost, or is an old copy.
	ErrLost = errors.New("the node has lost its storage")
)

// ContextOf returns the context with which a Write replaces these values of a
// key.
func ContextOf(values []*Update) (context clock.Vector) {
	for _, v := range values {
		context.Learn(v.Dot)
	}
	return context
}

// Check returns an ErrTooLarge if no node accepts the write.
func (o Write) Check() error {
	if len(o.Key) > MaxKey {
		return fmt.Errorf("the key is %w: it has %d bytes, expected at most %d", ErrTooLarge, len(o.Key), MaxKey)
	}
	if len(o.Value) > MaxValue {
		return fmt.Errorf("the value is %w: it has %d bytes, expected at most %d", ErrTooLarge, len(o.Value), MaxValue)
	}
	return nil
}

// AppendTo appends the canonical encoding to b.
func (o Read) AppendTo(b []byte) []byte {
	return o.Session.AppendTo(wire.AppendString(append(b, tagRead), o.Key))
}

// AppendTo appends the canonical encoding to b.
func (o Write) AppendTo(b []byte) []byte {
	b = wire.AppendString(wire.AppendString(append(b, tagWrite), o.Key), o.Value)
	return o.Session.AppendTo(o.Context.AppendTo(wire.AppendBool(wire.AppendBool(b, o.Delete), o.Blind)))
}

// AppendTo appends the canonical encoding to b.
func (o SetPeers) AppendTo(b []byte) []byte {
	return wire.AppendUintList(append(b, tagSetPeers), o.Nodes)
}

// AppendTo appends the canonical encoding to b.
func (r Found) AppendTo(b []byte) []byte {
	return r.Seen.AppendTo(wire.AppendList(append(b, tagFound), r.Values))
}

// AppendTo appends the canonical encoding to b.
func (r Written) AppendTo(b []byte) []byte { return r.Dot.AppendTo(append(b, tagWritten)) }

// AppendTo appends the canonical encoding to b.
func (Done) AppendTo(b []byte) []byte { return append(b, tagDone) }

func (o Write) String() string {
	return fmt.Sprintf("%s%s over %v after %v", when(o.Blind, "blind "), change(o.Key, o.Value, o.Delete), o.Context, o.Session)
}

func (o Read) String() string     { return fmt.Sprintf("read %q after %v", o.Key, o.Session) }
func (o SetPeers) String() string { return fmt.Sprintf("set peers %v", o.Nodes) }
func (r Found) String() string    { return fmt.Sprintf("found %s in %v", list(r.Values), r.Seen) }
func (r Written) String() string  { return fmt.Sprintf("written %v", r.Dot) }
func (Done) String() string       { return "done" }

package causal

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The client requests. A node rejects a request for which [Node.Check] returns
// an error.
type (
	// Read requests the values of a key. The result is [Found].
	Read struct {
		Key string
		// Session holds the updates that the client has seen.
		Session clock.Vector
	}
	// Write replaces values of a key. The result is [Written].
	Write struct {
		Key, Value string
		// Delete adds no value.
		Delete bool
		// Context identifies the values to replace. See [ContextOf].
		Context clock.Vector
		// Blind replaces all visible values and the node's own pending writes.
		Blind bool
		// Session holds the updates that the client has seen.
		Session clock.Vector
	}
	// SetPeers replaces Config.Nodes until the node restarts. It does not change
	// the interval between digests to one peer. The result is [Done].
	SetPeers struct{ Nodes []machine.NodeID }
)

// The results.
type (
	// Found holds the values of a key, sorted by [Update.Compare]. The client
	// must merge Seen into its session.
	Found struct {
		Values []*Update
		Seen   clock.Vector
	}
	// Written reports that a write is durable. The client must add Dot to its
	// session.
	Written struct{ Dot clock.Dot }
	// Done is the result of SetPeers.
	Done struct{}
)

// The errors with which a node rejects a request.
var (
	// ErrBehind means that the node lacks updates that the session or context has
	// seen. A later attempt may succeed.
	ErrBehind = errors.New("the node is behind the session")
	// ErrTooLarge means that a key exceeds MaxKey or a value exceeds MaxValue.
	ErrTooLarge = errors.New("too large")
	// ErrLost means that a peer has updates of this node that the node itself
	// lacks: its storage was lost or is an old copy.
	ErrLost = errors.New("the node has lost its storage")
)

// ContextOf returns the Write.Context that replaces the given values of a key.
func ContextOf(values []*Update) (context clock.Vector) {
	for _, v := range values {
		context.Learn(v.Dot)
	}
	return context
}

// Check returns ErrTooLarge if the key or value is too long.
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

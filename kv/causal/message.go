package causal

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
)

// The messages. They are immutable, and may be lost, repeated or late.
type (
	// Updates are the next updates for a node that has all of After: each depends
	// only on After and on those before it in the list.
	Updates struct {
		After clock.Vector
		List  []*Update
		// More says that the sender has more than fits into a message.
		More bool
	}
	// Digest says what the sender has. A node that has more answers with Updates,
	// or with the first Part of an image.
	Digest struct{ Have clock.Vector }
	// Part is a part of an image: of all values that a node shows whose vector is
	// Of, in the order of their keys. It is a record too.
	Part struct {
		Of clock.Vector
		// Offset counts the values before this part.
		Offset uint64
		Values []*Update
		// Last says that no values follow.
		Last bool
	}
	// Fetch asks for a Part.
	Fetch struct {
		Of     clock.Vector
		Offset uint64
	}
)

// The records, besides Part. They are immutable.
type (
	// Batch has updates that are shown from now on, each after all that it depends
	// on.
	Batch []*Update
	// Recent is the log, in the order of the dots. In a summary of the storage it
	// follows the image that has these updates.
	Recent []*Update
)

// The first byte of each encoding.
const (
	tagUpdates = iota + 1
	tagDigest
	tagPart
	tagFetch
	tagBatch
	tagRecent
	tagRead
	tagWrite
	tagSetPeers
	tagFound
	tagWritten
	tagDone
)

// AppendTo appends the canonical encoding to b.
func (m Updates) AppendTo(b []byte) []byte {
	return wire.AppendBool(wire.AppendList(m.After.AppendTo(append(b, tagUpdates)), m.List), m.More)
}

// AppendTo appends the canonical encoding to b.
func (m Digest) AppendTo(b []byte) []byte { return m.Have.AppendTo(append(b, tagDigest)) }

// AppendTo appends the canonical encoding to b.
func (m Part) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(m.Of.AppendTo(append(b, tagPart)), m.Offset)
	return wire.AppendBool(wire.AppendList(b, m.Values), m.Last)
}

// AppendTo appends the canonical encoding to b.
func (m Fetch) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(m.Of.AppendTo(append(b, tagFetch)), m.Offset)
}

// AppendTo appends the canonical encoding to b.
func (r Batch) AppendTo(b []byte) []byte { return wire.AppendList(append(b, tagBatch), r) }

// AppendTo appends the canonical encoding to b.
func (r Recent) AppendTo(b []byte) []byte { return wire.AppendList(append(b, tagRecent), r) }

func (m Updates) String() string {
	return fmt.Sprintf("updates after %v %s%s", m.After, list(m.List), when(m.More, " and more"))
}

func (m Part) String() string {
	return fmt.Sprintf("%spart of %v from %d %s", when(m.Last, "last "), m.Of, m.Offset, list(m.Values))
}

func (m Digest) String() string { return fmt.Sprintf("digest %v", m.Have) }
func (m Fetch) String() string  { return fmt.Sprintf("fetch of %v from %d", m.Of, m.Offset) }
func (r Batch) String() string  { return "batch " + list(r) }
func (r Recent) String() string { return "recent " + list(r) }

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

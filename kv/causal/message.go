package causal

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
)

// The messages. They are immutable, and may be lost, duplicated or delayed.
type (
	// Updates carries updates for a node whose vector covers After. Each depends
	// only on After and on earlier entries of List.
	Updates struct {
		After clock.Vector
		List  []*Update
		// More reports that the sender has further updates that did not fit.
		More bool
	}
	// Digest carries the sender's version vector. A node that has more responds
	// with Updates, or with the first Part of an image.
	Digest struct{ Have clock.Vector }
	// Part is a chunk of an image: a snapshot, in key order, of the values
	// visible at version vector Of. It is also a log record.
	Part struct {
		Of clock.Vector
		// Offset is the number of values before this part.
		Offset uint64
		Values []*Update
		// Last marks the final part.
		Last bool
	}
	// Fetch requests a Part.
	Fetch struct {
		Of     clock.Vector
		Offset uint64
	}
)

// The log records other than Part. They are immutable.
type (
	// Batch holds updates that become visible, in dependency order.
	Batch []*Update
	// Recent is the log of recent updates, sorted by dot. In a storage summary it
	// follows the image that includes those updates.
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

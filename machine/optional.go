package machine

import (
	"fmt"
	"time"
)

// The interfaces in this file are optional. A host uses those that are
// implemented, and works without the others.

// Timed is a Protocol that specifies the durations of its timers.
type Timed interface {
	// Timeout returns the shortest and the longest time for which t runs. The
	// host draws a time between them whenever t is set.
	Timeout(t Timer) (least, most time.Duration)
}

// Summarized is a Durable that can be rewritten as fewer records. Without it,
// the host's log grows forever.
type Summarized interface {
	Durable
	// Records returns records that rebuild this storage from an empty one. The
	// host replaces all earlier records with them atomically, because a prefix
	// of them could describe a node that has forgotten something.
	//
	// A host may call Records on another goroutine than Add, but never during
	// Add. If the storage is a BlobKeeper, the host calls it on a clone, and
	// Clone should take constant time.
	Records() []Record
}

// Compaction is a Record that makes the storage much smaller, such as one that
// replaces log entries by a snapshot. A host uses that moment to summarize the
// storage, which frees disk space at the lowest cost.
type Compaction interface {
	Record
	// Compacts does nothing. It marks the type.
	Compacts()
}

// Auditor is a Machine that can detect a safety violation from a message, such
// as one caused by a node that has silently lost data.
type Auditor interface {
	Machine
	// Audit is called before the machine gets m, and does not change it. On an
	// error the host stops instead. A probe that is not nil is sent back to the
	// peer after the step, for the peer's own audit. It must be a message that
	// the protocol allows in the present state.
	Audit(from NodeID, m Message) (probe Message, err error)
}

// SnapshotSender is a Machine whose snapshot transfers start over when the
// application takes another snapshot.
type SnapshotSender interface {
	Machine
	// SendingSnapshot reports whether a snapshot is in flight to a responsive
	// peer. The application should then postpone its next snapshot.
	SendingSnapshot() bool
}

// Blob refers to data that is too large for messages and records, such as a
// snapshot. The host stores the data. Blobs are comparable with ==.
type Blob struct {
	// Index and Handle are chosen by the protocol. Blobs with different content
	// must differ in them.
	Index, Handle uint64
	// Size is the number of bytes.
	Size uint64
}

func (b Blob) String() string {
	return fmt.Sprintf("blob %d, handle %x, %d bytes", b.Index, b.Handle, b.Size)
}

// Part is a part of a blob.
type Part struct {
	Blob           Blob
	Offset, Length uint64
}

func (p Part) String() string {
	return fmt.Sprintf("bytes %d to %d of %v", p.Offset, p.Offset+p.Length, p.Blob)
}

// PartMessage is a Message to which the host attaches a part of a blob. The
// receiving host makes those bytes durable before it gives the message to the
// machine.
type PartMessage interface {
	Message
	Part() Part
}

// BlobKeeper is a Durable that lists the blobs its node needs. The host removes
// an unlisted blob once the records that dropped it are durable.
type BlobKeeper interface {
	Durable
	Blobs() []Blob
}

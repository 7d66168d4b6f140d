package vr

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// Prepare carries the entries after index After. Without entries, it serves as
// the paper's STARTVIEW and COMMIT.
type Prepare struct {
	View uint64
	// Start is the length of the log with which the view began.
	Start   uint64
	Chain   []machine.NodeID
	After   uint64
	Entries []string
	Commit  uint64
}

func (m Prepare) String() string {
	return fmt.Sprintf("prepare(view %d, start %d, chain %v, after %d, %q, commit %d)", m.View, m.Start, m.Chain, m.After, m.Entries, m.Commit)
}

// AppendTo implements machine.Data.
func (m Prepare) AppendTo(b []byte) []byte {
	return encode(append(b, tagPrepare), m.View, m.Start, m.Chain, m.After, m.Entries, m.Commit)
}

// PrepareOK reports that the log of the view is durable up to Op: at the
// sender, or in a chain at all members.
type PrepareOK struct{ View, Op uint64 }

func (m PrepareOK) String() string { return fmt.Sprintf("prepareOK(view %d, op %d)", m.View, m.Op) }

// AppendTo implements machine.Data.
func (m PrepareOK) AppendTo(b []byte) []byte { return encode(append(b, tagPrepareOK), m.View, m.Op) }

// StartViewChange invites the nodes into a view. That view's primary sends it.
type StartViewChange struct{ View uint64 }

func (m StartViewChange) String() string { return fmt.Sprintf("startViewChange(view %d)", m.View) }

// AppendTo implements machine.Data.
func (m StartViewChange) AppendTo(b []byte) []byte {
	return encode(append(b, tagStartViewChange), m.View)
}

// DoViewChange reports that the sender has left all earlier views, and how
// recent its log is.
type DoViewChange struct {
	View  uint64
	Stamp Stamp
}

func (m DoViewChange) String() string {
	return fmt.Sprintf("doViewChange(view %d, normal %d, op %d)", m.View, m.Stamp.Normal, m.Stamp.Op)
}

// AppendTo implements machine.Data.
func (m DoViewChange) AppendTo(b []byte) []byte {
	return encode(append(b, tagDoViewChange), m.View, m.Stamp.Normal, m.Stamp.Op)
}

// GetState requests the entries after index After.
type GetState struct {
	View, After uint64
	Incoming    Received
}

func (m GetState) String() string {
	return fmt.Sprintf("getState(view %d, after %d, has %v to %d)", m.View, m.After, m.Incoming.Snapshot, m.Incoming.Offset)
}

// AppendTo implements machine.Data.
func (m GetState) AppendTo(b []byte) []byte {
	return encode(append(b, tagGetState), m.View, m.After, m.Incoming.Snapshot, m.Incoming.Offset)
}

// NewState is a response to GetState that carries entries.
type NewState struct {
	View, After uint64
	Entries     []string
	Commit      uint64
}

func (m NewState) String() string {
	return fmt.Sprintf("newState(view %d, after %d, %q, commit %d)", m.View, m.After, m.Entries, m.Commit)
}

// AppendTo implements machine.Data.
func (m NewState) AppendTo(b []byte) []byte {
	return encode(append(b, tagNewState), m.View, m.After, m.Entries, m.Commit)
}

var _ private.Retried = NewState{}

// RetryKey is for Tenet's own transport.
func (m NewState) RetryKey(_ private.Key, sent any) any {
	if !private.Is[NewState](sent) {
		return nil
	}
	return m.retryKey()
}

// retryKey identifies the responses to one GetState and its retries, so that the
// transport sends one at a time.
func (m NewState) retryKey() any { return GetState{View: m.View, After: m.After} }

// Chunk is a response to GetState that carries part of a snapshot.
type Chunk struct {
	View           uint64
	Snapshot       machine.Blob
	Offset, Length uint64
}

func (m Chunk) String() string {
	return fmt.Sprintf("chunk(view %d, %v, offset %d, length %d)", m.View, m.Snapshot, m.Offset, m.Length)
}

// AppendTo implements machine.Data.
func (m Chunk) AppendTo(b []byte) []byte {
	return encode(append(b, tagChunk), m.View, m.Snapshot, m.Offset, m.Length)
}

// Part implements machine.PartMessage.
func (m Chunk) Part() machine.Part {
	return machine.Part{Blob: m.Snapshot, Offset: m.Offset, Length: m.Length}
}

// Offer announces the index of the primary's snapshot to standbys.
type Offer struct{ View, Index uint64 }

func (m Offer) String() string { return fmt.Sprintf("offer(view %d, snapshot at %d)", m.View, m.Index) }

// AppendTo implements machine.Data.
func (m Offer) AppendTo(b []byte) []byte { return encode(append(b, tagOffer), m.View, m.Index) }

// Query checks, on behalf of a read, that the receiver is still in the view.
type Query struct {
	View uint64
	ID   machine.RequestID
}

func (m Query) String() string { return fmt.Sprintf("query(view %d, read %d)", m.View, m.ID) }

// AppendTo implements machine.Data.
func (m Query) AppendTo(b []byte) []byte { return encode(append(b, tagQuery), m.View, m.ID) }

// Confirm is the positive response to Query.
type Confirm struct {
	View uint64
	ID   machine.RequestID
	// Current means that the view has committed exactly up to Commit, which
	// is 0 otherwise.
	Current bool
	Commit  uint64
}

func (m Confirm) String() string {
	return fmt.Sprintf("confirm(view %d, read %d, current %t, commit %d)", m.View, m.ID, m.Current, m.Commit)
}

// AppendTo implements machine.Data.
func (m Confirm) AppendTo(b []byte) []byte {
	return encode(append(b, tagConfirm), m.View, m.ID, m.Current, m.Commit)
}

// Beat is the heartbeat that every monitor sends to every other one.
type Beat struct {
	Strategy Strategy
	View, Op uint64
	// Hears are the nodes that the sender does not suspect.
	Hears quorum.Set
	// Leads means that the sender is the primary of View or is becoming it.
	// Stranded means that it has no contact with such a node, and Behind that
	// it is catching up.
	Leads, Stranded, Behind bool
}

func (m Beat) String() string {
	return fmt.Sprintf("beat(%v, view %d, op %d, hears %b, leads %t, stranded %t, behind %t)", m.Strategy, m.View, m.Op, m.Hears, m.Leads, m.Stranded, m.Behind)
}

// AppendTo implements machine.Data.
func (m Beat) AppendTo(b []byte) []byte {
	return encode(append(b, tagBeat), m.Strategy, m.View, m.Op, m.Hears, m.Leads, m.Stranded, m.Behind)
}

// Express implements machine.Express.
func (m Beat) Express() (machine.Message, bool) { return m, true }

// TakeOver requests that the receiver succeed the primary of View.
type TakeOver struct{ View uint64 }

func (m TakeOver) String() string { return fmt.Sprintf("takeOver(view %d)", m.View) }

// AppendTo implements machine.Data.
func (m TakeOver) AppendTo(b []byte) []byte { return encode(append(b, tagTakeOver), m.View) }

package message

import (
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/rsm"
)

// The kinds of the notifications with which a leader learns whether it may promote a
// learner.
const (
	kindAppliedQuery  = 0x61736b
	kindAppliedReport = 0x6170706c
)

// maxReason bounds AppliedReport.Reason, in bytes.
const maxReason = 1024

// AppliedQuery asks a learner whether it has applied the log up to this index.
type AppliedQuery uint64

// Notification returns the message that carries q.
func (q AppliedQuery) Notification() Response {
	return Response{Outcome: rsm.Outcome{Seq: kindAppliedQuery, Session: uint64(q)}}
}

// AppliedQuery returns the query that a notification carries, and whether it is of that
// kind.
func (r Response) AppliedQuery() (_ AppliedQuery, ok bool) {
	if r.ID != 0 || r.Outcome.Seq != kindAppliedQuery {
		return 0, false
	}
	return AppliedQuery(r.Outcome.Session), true
}

// AppliedReport is the response to an AppliedQuery. A learner that fails also sends one
// unasked.
type AppliedReport struct {
	// Confirmed is the index of the query if the node can serve the state at that index,
	// and otherwise 0.
	Confirmed uint64
	// Applied is the last index that the node has applied. It is only for error texts.
	Applied uint64
	// Reason is why the node applies nothing, or "". Failed means that this lasts until
	// the node is restarted.
	Reason string
	Failed bool
}

// Notification returns the message that carries a.
func (a AppliedReport) Notification() Response {
	b := wire.AppendUints(nil, a.Confirmed, a.Applied)
	b = wire.AppendString(b, a.Reason[:min(len(a.Reason), maxReason)])
	b = wire.AppendBool(b, a.Failed)
	return Response{Outcome: rsm.Outcome{Seq: kindAppliedReport, Result: string(b)}}
}

// AppliedReport returns the report that a notification carries, and whether it is a
// valid one of that kind.
func (r Response) AppliedReport() (a AppliedReport, ok bool) {
	if r.ID != 0 || r.Outcome.Seq != kindAppliedReport {
		return a, false
	}
	in := wire.OfString(r.Outcome.Result)
	a.Confirmed = in.Uvarint("the confirmed index")
	a.Applied = in.Uvarint("the applied index")
	a.Reason = in.String("the reason")
	a.Failed = in.Bool("whether the node has failed")
	return a, in.End() == nil && len(a.Reason) <= maxReason
}

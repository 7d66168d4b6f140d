package message

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// With these notifications, a leader learns whether it may promote a learner.

// maxReason bounds AppliedReport.Reason, in bytes.
const maxReason = 1024

// AppliedQuery asks a learner whether it has applied the log up to this index.
type AppliedQuery uint64

func (q AppliedQuery) String() string { return fmt.Sprintf("is index %d applied", uint64(q)) }

// AppendTo appends the encoding to b.
func (q AppliedQuery) AppendTo(b []byte) []byte {
	b = append(b, tagAppliedQuery)
	return wire.AppendUint(b, q)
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

func (a AppliedReport) String() string { return fmt.Sprintf("index %d is applied", a.Applied) }

// AppendTo appends the encoding to b.
func (a AppliedReport) AppendTo(b []byte) []byte {
	return a.appendContent(append(b, tagAppliedReport))
}

func (a AppliedReport) appendContent(b []byte) []byte {
	b = wire.AppendUints(b, a.Confirmed, a.Applied)
	b = wire.AppendString(b, a.Reason[:min(len(a.Reason), maxReason)])
	return wire.AppendBool(b, a.Failed)
}

func readAppliedReport(r *wire.Reader) (a AppliedReport) {
	a.Confirmed = r.Uvarint("the confirmed index")
	a.Applied = r.Uvarint("the applied index")
	a.Reason = r.String("the reason")
	a.Failed = r.Bool("whether the node has failed")
	if len(a.Reason) > maxReason {
		r.Fail("the reason has %d bytes, expected at most %d", len(a.Reason), maxReason)
	}
	return a
}

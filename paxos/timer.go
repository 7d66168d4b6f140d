package paxos

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// The timers. Safety does not depend on them.
type (
	// RetryTimer makes a proposer begin another ballot after that of round Round.
	RetryTimer struct {
		Round uint64
		// Failed is how many ballots for the same request have failed before. The
		// timer runs longer with each, so that proposers that overtake each other
		// stop doing so.
		Failed uint64
		// Overtaken means that an acceptor has rejected the ballot. The proposer
		// does not wait for messages that are lost, and the timer is short.
		Overtaken bool
	}
	// InquiryTimer makes an acceptor that cannot vote ask for the decision.
	InquiryTimer struct{}
)

func (t RetryTimer) String() string {
	text := fmt.Sprintf("retry timer of round %d", t.Round)
	if t.Overtaken {
		text = "short " + text
	}
	if t.Failed > 0 {
		text += fmt.Sprintf(", %d failed before", t.Failed)
	}
	return text
}
func (InquiryTimer) String() string { return "inquiry timer" }

// The first byte of each timer.
const (
	tagRetryTimer = iota + 1
	tagInquiryTimer
)

// AppendTo appends the canonical encoding to b.
func (t RetryTimer) AppendTo(b []byte) []byte {
	return wire.AppendBool(wire.AppendUint(wire.AppendUint(append(b, tagRetryTimer), t.Round), t.Failed), t.Overtaken)
}

// AppendTo appends the canonical encoding to b.
func (InquiryTimer) AppendTo(b []byte) []byte { return append(b, tagInquiryTimer) }

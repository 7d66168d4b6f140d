package session

import (
	"context"

	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

const (
	// MaxOutstanding is below the numbers with which a client marks its session.
	MaxOutstanding = 1 << 47
	// farAhead is a sequence number that no session reaches.
	farAhead = 1 << 62
)

// awaitLog returns once the leader has applied the entries that it has now: see
// proposal.LargeCommands. It reports whether a session has expired by then, so that
// a retry would be in vain.
func (s *Session) awaitLog(ctx context.Context, id uint64, urgent bool) (expired bool, _ error) {
	entry, checks := proposal.Probe, s.config.Limits.Outstanding <= MaxOutstanding
	if checks { // the command is too far ahead to be applied
		entry = proposal.Encode(s.rebase(rsm.Command{Session: id, Seq: farAhead}))
	}
	for retry := (backoff.Delay{}); ; {
		o, err := s.config.Propose(ctx, entry, proposal.Priority{Urgent: urgent})
		if ended := o.Kind == rsm.Expired || o.Kind == rsm.Freed; err != nil || ended || o.Kind == rsm.Crowded {
			return checks && ended, err
		}
		if err := retry.Wait(ctx, s.rt, s.config.Closed); err != nil {
			return false, err
		}
	}
}

// upload is what a session knows about the data that it has sent for a command.
type upload struct {
	// token is not empty if a leader may hold the data.
	token string
}

// encode returns the entry for an attempt.
func (u *upload) encode(c rsm.Command) string {
	if u.token == "" {
		return proposal.Encode(c)
	}
	c.Data = u.token
	return string(proposal.Reference{Command: c}.AppendTo(nil))
}

// settle takes the outcome of an attempt, and returns it as if the attempt had
// carried the data.
func (u *upload) settle(o rsm.Outcome) rsm.Outcome {
	switch {
	case o.Kind == rsm.Expired && o.Result != "":
		u.token, o.Result = o.Result, ""
	case o.Kind == rsm.Malformed && u.token != "":
		u.token, o.Kind = "", rsm.NotApplied
	}
	return o
}

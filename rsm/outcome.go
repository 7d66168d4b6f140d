package rsm

import "fmt"

// Kind classifies the outcome of a proposal.
type Kind uint8

// The kinds of outcomes. Unknown and NotApplied come from the log, for
// proposals whose entry this replica has not applied. The others come from
// Sessions.
const (
	// Unknown means that the proposal may or may not be applied. It is the zero
	// value.
	Unknown Kind = iota
	// NotApplied means that the proposal is not applied and never will be.
	NotApplied
	// Registered means that a session was created.
	Registered
	// Applied means that the command has taken effect, once, by this proposal
	// or by an earlier one.
	Applied
	// Expired means that the session has expired, or never existed. The
	// proposal has no effect, but the outcome of earlier attempts of the same
	// command is forgotten.
	Expired
	// Freed means that the sequence number was already acknowledged. The
	// proposal has no effect, and the result of earlier attempts is forgotten.
	Freed
	// Crowded means that the sequence number is too far ahead of the last
	// acknowledgment. Neither this attempt nor an earlier one had an effect.
	// The client can retry after it has acknowledged more.
	Crowded
	// Malformed means that the entry is not an encoding of a Register or
	// Command. It has no effect.
	Malformed
)

var kinds = [...]string{"unknown", "not applied", "registered", "applied", "session expired", "freed", "too many outstanding", "malformed"}

func (k Kind) String() string {
	if int(k) >= len(kinds) {
		return fmt.Sprintf("kind %d", uint8(k))
	}
	return kinds[k]
}

// Outcome is the result of one attempt to propose an entry. Outcomes are
// comparable with ==.
type Outcome struct {
	Kind Kind
	// Session is the session ID, or 0 if it is unknown. With Registered, it is
	// the ID of the new session.
	Session uint64
	// Seq is the command's sequence number, or 0 for a Register.
	Seq uint64
	// Result is the application's result. It is set only with Applied.
	Result string
	// Cached means that an earlier attempt was applied, and that Result is
	// the result of that attempt.
	Cached bool
}

func (o Outcome) String() string {
	switch {
	case o.Kind == Registered:
		return fmt.Sprintf("registered session %d", o.Session)
	case o.Cached:
		return fmt.Sprintf("applied before: %q", o.Result)
	case o.Kind == Applied:
		return fmt.Sprintf("applied: %q", o.Result)
	default:
		return o.Kind.String()
	}
}

// Err returns nil for Applied and Registered. Otherwise it returns an error
// that matches ErrNotApplied or ErrUnknown, and states the remedy. Expired and
// Freed map to ErrUnknown, because an earlier attempt may have been applied.
// Use Client to track whether there was such an attempt.
func (o Outcome) Err() error {
	switch o.Kind {
	case Applied, Registered:
		return nil
	case NotApplied:
		return o.error("the log dropped the entry; propose it again", ErrNotApplied)
	case Expired:
		return o.error("the session no longer exists, so the outcome of earlier attempts is unknown; "+
			"register another session, and read what the command would have changed", ErrExpired, ErrUnknown)
	case Freed:
		return o.error("the client has acknowledged this number, so its result is forgotten", ErrFreed, ErrUnknown)
	case Crowded:
		return o.error("the sequence number is too far ahead of the last acknowledgment; propose it again after an earlier command completes", ErrOutstanding, ErrNotApplied)
	case Malformed:
		return o.error("the entry is not a valid rsm entry; encode it with Entry.AppendTo", ErrMalformed, ErrNotApplied)
	default:
		return o.error("no response; propose it again with the same session and sequence number", ErrUnknown)
	}
}

func (o Outcome) error(why string, kinds ...error) error { return &Error{o, why, kinds} }

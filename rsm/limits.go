package rsm

import (
	"errors"
	"fmt"
)

// Limits bounds the memory of sessions. The limits are part of the replicated
// state, so all replicas must use the same ones for the log's lifetime. A
// snapshot with other limits is rejected.
type Limits struct {
	// Sessions is the maximum number of sessions, at least 1. Registering one
	// more expires the least recently used session, whose client then cannot
	// learn the outcomes of its commands. Set Sessions well above the number of
	// clients that are active within Idle.
	Sessions uint64
	// Outstanding is how far a client's sequence numbers may run ahead of its
	// last acknowledgment, at least 1. It bounds both the stored results and
	// the in-flight commands of a session.
	Outstanding uint64
	// Idle is how long a session survives after its last entry, at least 1. It
	// is measured in log time, the largest timestamp in the log so far, so a
	// proposer with a fast clock expires sessions early. Set Idle well above
	// both the clock skew and the longest time for which a client retries.
	Idle uint64
}

// DefaultLimits allow 10,000 sessions with 256 outstanding commands each.
// Sessions expire after an idle hour if clocks are read in milliseconds.
var DefaultLimits = Limits{Sessions: 10_000, Outstanding: 256, Idle: 60 * 60 * 1000}

// Check returns an error that lists all invalid fields.
func (l Limits) Check() error {
	var wrong []error
	for _, f := range [...]struct {
		name  string
		value uint64
	}{{"Sessions", l.Sessions}, {"Outstanding", l.Outstanding}, {"Idle", l.Idle}} {
		if f.value == 0 {
			wrong = append(wrong, fmt.Errorf("rsm: Limits.%s is 0, expected at least 1", f.name))
		}
	}
	return errors.Join(wrong...)
}

func (l Limits) String() string {
	return fmt.Sprintf("%d sessions, %d outstanding, idle for %d", l.Sessions, l.Outstanding, l.Idle)
}

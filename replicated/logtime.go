package replicated

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/logclock"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// This file connects the clock of an application that embeds rsm.LogView. The entries of
// any other application keep the time of their callers, which only expires idle sessions.

const (
	// clockRetries is how often in an election timeout a leader asks for the clocks that it lacks.
	clockRetries = 10
	// clockTimeouts is for how many election timeouts a reading counts. One is taken in each,
	// so a few may be lost or late.
	clockTimeouts = 5
)

// newClock returns nil for an application without an rsm.LogView.
func (n *Node) newClock() *logclock.Clock {
	if rsm.LogViewOf(n.app) == nil {
		return nil
	}
	return logclock.New(n.rt, logclock.Config{
		GroupID: n.number,
		Logger:  n.config.Logger,
		View:    n.views.Current,
		Own:     n.wallClock,
		Ask:     func(id machine.NodeID) { n.notify(id, message.ClockQuery{}) },
		Retry:   n.config.ElectionTimeout / clockRetries,
		Timeout: n.config.ElectionTimeout,
		MaxAge:  clockTimeouts * n.config.ElectionTimeout,
		Stopped: n.group.Stopped(),
	})
}

// wallClock returns the milliseconds since 1970. It is at least 1, because 0 stands for an
// unknown time, and an earlier one would wrap around.
func (n *Node) wallClock() uint64 { return uint64(max(int64(session.Now(n.rt)), 1)) }

// receiveClock handles a reading of another node's clock.
func (n *Node) receiveClock(from machine.NodeID, c message.Clock) {
	if n.clock != nil {
		n.clock.Receive(from, uint64(c))
	}
}

// holdsBack is intake.Config.HoldsBack.
func (n *Node) holdsBack(entry string) bool {
	// No command precedes the first registration.
	if proposal.IsRegistration(entry) && n.activator.IsFounding() {
		return true
	}
	if n.clock == nil {
		return false
	}
	// A new leader needs a round trip to read the clocks. Meanwhile a command would get the
	// time of the last one, which may be days old.
	return n.clock.Now() == 0
}

// stamp returns the entries as this node, the leader, appends them to the log.
func (n *Node) stamp(entries []string) []string {
	if n.clock == nil {
		return entries
	}
	return n.clock.Stamp(entries)
}

// describeClocks adds the wrong clocks to a status.
func (n *Node) describeClocks(s *Status) {
	if n.clock != nil {
		s.Warnings = append(s.Warnings, n.clock.Problems()...)
	}
}

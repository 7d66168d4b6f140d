package detector

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// State is a Prober's state apart from the member list, for tests and tools.
type State struct {
	// Begun is true once the restart counter is durable.
	Begun bool
	// Heard is the clock reading at the last probe.
	Heard time.Duration
	// Strain lengthens the probe interval by a factor of 1+Strain.
	Strain int
	// Cursor is the member that was probed last.
	Cursor machine.NodeID
	// Target is the member whose Ack is pending, or 0. At is the time of the
	// probe, and Asked is true if an indirect probe has started.
	Target machine.NodeID
	At     time.Duration
	Asked  bool
	// Suspicions is sorted by member ID.
	Suspicions []Suspicion
}

// Suspicion records when a member became suspect. If the local node was paused,
// it moves Since forward.
type Suspicion struct {
	Member machine.NodeID
	Since  time.Duration
}

// State returns the prober's current state.
func (p *Prober) State() State {
	s := State{Begun: p.begun, Heard: p.heard, Strain: int(p.pace), Cursor: p.cursor, Target: p.pending.target, At: p.pending.at, Asked: p.pending.asked}
	for i := range p.suspicions {
		s.Suspicions = append(s.Suspicions, Suspicion{p.suspicions[i].member, p.suspicions[i].since})
	}
	return s
}

package directory

import (
	"slices"

	"github.com/tenet-go/tenet/kv/shard"
)

// Step is what the leader of a shard has to do next. At most one field is set.
type Step struct {
	// Command is for the shard itself.
	Command shard.Command
	// Freeze means: create the targets of this handoff, give them State.Precopy,
	// and then send the shard shard.Freeze. The order only shortens the pause.
	Freeze *Handoff
	// Copy means: give each target its part of State.Copy, and then send the
	// directory Copied.
	Copy *Handoff
	// Forget means: send the directory Forget, once clients have had time to
	// retry their commands and to read the last changes.
	Forget bool
}

// Step compares a shard's state with the directory. Both may be stale, and the
// step stays safe however late or often it is executed.
func (d *Directory) Step(number int, s *shard.State) Step {
	phase, handoff := s.Phase()
	paused := phase == shard.Draining || phase == shard.Frozen
	retired := index(d.Retired, number) >= 0
	switch h := d.HandoffOf(number); {
	case retired && phase == shard.Frozen:
		return Step{Command: shard.Retire{}}
	case retired && phase == shard.Retired:
		return Step{Forget: len(s.Decisions()) == 0}
	case number == 0 && phase == shard.Retired && d.Gone(number): // its group holds the directory
		return Step{Command: shard.Drop{}}
	case !d.Serves(number):
	case phase == shard.Filling:
		return Step{Command: shard.Thaw{}}
	case paused && handoff < d.Next && d.findHandoff(handoff) < 0:
		return Step{Command: shard.Resume{Handoff: handoff}}
	case h == nil || !slices.Contains(h.Waiting, number):
	case phase == shard.Frozen && handoff == h.ID():
		return Step{Copy: h}
	case phase == shard.Serving && handoff < h.ID() || phase == shard.Draining && handoff == h.ID():
		return Step{Freeze: h}
	}
	return Step{}
}

// Undelivered returns what must be executed before a replaced shard is forgotten
// without the help of its replicas. It reports false if the shard is not replaced, or
// has no outbox. A shard that no longer serves has no branch, and needs no decision.
func (d *Directory) Undelivered(number int) ([]shard.Request, bool) {
	at := slices.IndexFunc(d.Outboxes, func(o Outbox) bool { return o.Shard == number })
	if at < 0 || index(d.Retired, number) < 0 {
		return nil, false
	}
	return slices.DeleteFunc(slices.Clone(d.Outboxes[at].Decisions), func(r shard.Request) bool { return !d.Serves(r.Shard) }), true
}

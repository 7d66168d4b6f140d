package coordinator

import "time"

// takeoverTimeout is how long a node with unfinished transactions may write nothing
// before it is fenced. Safety does not depend on it.
// A resource that ties a prepared branch to its connection can finish it only
// once that connection has ended, so a takeover may take longer.
const takeoverTimeout = 5 * time.Second

// suspects are the open incarnations of other nodes that have unfinished
// transactions. An idle node is no suspect, so it needs no heartbeats.
type suspects map[string]silence

type silence struct {
	changed uint64 // as in entry
	since   time.Time
}

// next returns the suspects after a survey that began at now, and the fences that
// are due.
func (old suspects) next(s *survey, now time.Time, isMember func(node uint64) bool) (suspects, batch) {
	var fences batch
	next, busy := suspects{}, s.busy()
	for _, id := range sortedKeys(s.ledger.incarnations) {
		in := s.ledger.incarnations[id]
		if in.kind != kindOpen || id == s.own || !busy[id] && isMember(in.node) {
			continue
		}
		next[id] = old[id]
		if old[id].changed != in.changed {
			next[id] = silence{in.changed, now}
		}
		if now.Sub(next[id].since) >= takeoverTimeout {
			fences = append(fences, record{kind: kindFence, id: id})
		}
	}
	return next, fences
}

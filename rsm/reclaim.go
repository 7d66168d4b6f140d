package rsm

import "math"

// Retention bounds the results that sessions keep for departed clients. Unlike
// Limits, it is not part of the replicated state.
type Retention struct {
	// Bytes is the total size of results above which some are freed.
	Bytes uint64
	// Idle is the minimum time for which a session keeps its results, in the
	// unit of Limits.Idle.
	Idle uint64
}

// ResultBytes returns the size of the results that the sessions keep.
func (r *Replica) ResultBytes() uint64 { return r.sessions.resultBytes }

// Reclaim returns up to limit entries that free results until at most keep.Bytes
// are left, least recently used session first. now is a reading of the
// proposer's clock. Reclaim changes nothing: the leader proposes the entries.
//
// Each entry is a Command that acknowledges a session's results for its client,
// and whose own number is too far ahead to be applied. So replicas of every
// version apply it in the same way. A client that retries a command afterwards
// gets Freed: the outcome is unknown to it, and the command is not applied again.
func (r *Replica) Reclaim(keep Retention, now uint64, limit int) []Command {
	s := r.sessions
	var entries []Command
	left, time := s.resultBytes, max(now, s.time)
	for x := s.order.first; x != nil && left > keep.Bytes && time-x.active >= keep.Idle && len(entries) < limit; x = x.after {
		if len(x.results) == 0 {
			continue
		}
		last := x.results[len(x.results)-1].seq
		if math.MaxUint64-last <= s.limits.Outstanding {
			continue // no number is too far ahead
		}
		entries = append(entries, Command{Session: x.id, Seq: math.MaxUint64, Acknowledged: last, Now: now})
		left -= sizeOf(x.results)
	}
	return entries
}

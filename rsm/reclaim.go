package rsm

import "math"

// Retention bounds the results that sessions keep for departed clients. Unlike
// Limits, it is not part of the replicated state.
type Retention struct {
	// Bytes is a threshold: Reclaim frees results while their total size
	// exceeds it.
	Bytes uint64
	// Idle is the minimum time for which a session keeps its results, in the
	// unit of Limits.Idle.
	Idle uint64
}

// ResultBytes returns the size of the results that the sessions keep.
func (r *Replica) ResultBytes() uint64 { return r.sessions.resultBytes }

// Reclaim returns up to limit entries that, once applied, free stored results.
// It starts with the least recently used session, and stops when at most
// keep.Bytes would remain. now is a reading of the proposer's clock. Reclaim
// changes nothing: the leader proposes the entries.
//
// Each entry is a Command that acknowledges a session's results on the client's
// behalf. Its sequence number is too far ahead for the command itself to run.
// Because the entry is an ordinary Command, replicas of every version process
// it in the same way. A client that retries a command afterwards gets Freed:
// the client cannot learn the outcome, and the command is not applied again.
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

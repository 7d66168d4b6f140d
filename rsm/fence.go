package rsm

import "github.com/tenet-go/tenet/internal/private"

// SessionsBetween returns the IDs of the sessions whose acknowledged sequence
// number is at least low and less than high, the least recently used first. A
// host can mark sessions by acknowledging numbers that no client reaches, and
// find them with this method.
func (r *Replica) SessionsBetween(low, high uint64) []uint64 {
	var ids []uint64
	for x := r.sessions.order.first; x != nil; x = x.after {
		if low <= x.acknowledged && x.acknowledged < high {
			ids = append(ids, x.id)
		}
	}
	return ids
}

// HasResult is for Tenet's own services. It reports whether a command was applied,
// and its result is still stored.
func (r *Replica) HasResult(_ private.Key, session, seq uint64) bool {
	x := r.sessions.byID[session]
	if r.broken != nil || x == nil || seq <= x.acknowledged {
		return false
	}
	_, found := x.place(seq)
	return found
}

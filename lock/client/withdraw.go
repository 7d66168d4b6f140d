package client

import (
	"slices"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/lock"
)

// withdrawal is the release of a request that no caller uses. It is sent without
// a wall clock reading. The tables of all versions apply it like any release,
// but a node's meter can tell it from an Unlock.
type withdrawal struct{ lock.Release }

// isWithdrawal reports whether a release was sent as a withdrawal.
func isWithdrawal(release lock.Command) bool { return release.Wall == 0 }

// withdrawalOf returns the command that withdraws a request.
func (s *session) withdrawalOf(number uint64) withdrawal {
	return withdrawal{lock.Release{Session: s.id, Request: number, Last: s.sealed()}}
}

// withdraw releases a request in the background, whether it still waits or has
// just been granted. It does not wait for other withdrawals, because the lock
// may pass to this request at any moment, and is then of use to nobody.
func (s *session) withdraw(number uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		return // the request ends with the session
	}
	s.withdrawing = append(s.withdrawing, number)
	s.renewing.Go(s.rt, func() { s.sendWithdrawal(number) })
}

// sendWithdrawal makes one attempt. After a tick it leaves the request to the
// renewals, which can get around a faulty node.
func (s *session) sendWithdrawal(number uint64) {
	ctx, cancel := s.rt.WithTimeout(s.ctx, lock.Tick)
	defer cancel()
	if _, err := s.send(deadline.Hide(ctx), s.withdrawalOf(number)); err != nil {
		s.owe(number)
	} else {
		s.leave()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at := slices.Index(s.withdrawing, number)
	s.withdrawing = slices.Delete(s.withdrawing, at, at+1)
}

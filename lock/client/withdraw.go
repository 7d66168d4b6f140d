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

// debt is a request that must be released in the background.
type debt struct {
	number uint64
	// used reports that a caller has held the lock, and its Unlock has failed.
	used bool
}

// releaseOf returns the command that releases a request.
func (s *session) releaseOf(d debt) lock.Op {
	release := lock.Release{Session: s.id, Request: d.number, Last: s.sealed()}
	if d.used {
		return release
	}
	return withdrawal{release}
}

// withdraw releases a request in the background, whether it still waits or has
// just been granted. It does not wait for other withdrawals, because the lock
// may pass to this request at any moment, and is then of use to nobody.
func (s *session) withdraw(number uint64) { s.release(debt{number: number}) }

// release sends a release in the background.
func (s *session) release(d debt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		return // the request ends with the session
	}
	s.releasing = append(s.releasing, d)
	s.renewing.Go(s.rt, func() { s.sendRelease(d) })
}

// sendRelease makes one attempt. After a tick it leaves the request to the
// renewals, which can get around a faulty node.
func (s *session) sendRelease(d debt) {
	ctx, cancel := s.rt.WithTimeout(s.ctx, lock.Tick)
	defer cancel()
	if _, err := s.send(deadline.Hide(ctx), s.releaseOf(d)); err != nil {
		s.owe(d)
	} else {
		s.leave()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at := slices.Index(s.releasing, d)
	s.releasing = slices.Delete(s.releasing, at, at+1)
}

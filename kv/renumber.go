package kv

import (
	"time"

	"github.com/tenet-go/tenet/internal/renumber"
)

// Renumber implements replicated.Renumberer. It skips to a revision above all
// that the lost cluster has made, and compacts the history there, so that a watch
// from any earlier revision fails with ErrCompacted. Keys keep their revisions.
func (s *State) Renumber(origin string, now time.Time) {
	if origin == "" || origin == s.origin {
		return
	}
	s.origin, s.revision = origin, renumber.After(s.revision, now)
	s.before = s.revision
	s.compact(s.revision)
}

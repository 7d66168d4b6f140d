package kv

import (
	"time"

	"github.com/tenet-go/tenet/internal/renumber"
)

// Renumber implements replicated.Renumberer. After a restore from a backup, it
// skips to a revision higher than any that the original cluster issued. It then
// compacts the history up to the new revision, so a watch from an earlier
// revision fails with ErrCompacted. Keys keep their revisions.
func (s *State) Renumber(origin string, now time.Time) {
	if origin == "" || origin == s.origin {
		return
	}
	s.origin, s.revision = origin, renumber.After(s.revision, now)
	s.before, s.touched = s.revision, nil
	s.compact(s.revision)
	s.save()
}

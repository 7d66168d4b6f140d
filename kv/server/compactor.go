package server

import (
	"errors"
	"time"

	"github.com/tenet-go/tenet/kv"
)

// Retention configures automatic compaction, by age or by number of revisions.
// The leader compacts, so it should be the same on all servers. The store also
// compacts itself when its history exceeds kv.Limits.History.
type Retention struct {
	// Period, if not 0, compacts the revisions that were replaced longer ago. It
	// is checked ten times per period, and at least once an hour.
	Period time.Duration
	// Revisions, if not 0, is how many revisions to keep. It is checked every
	// five minutes.
	Revisions uint64
}

// compact enforces Config.Retention until the server stops.
func (s *Server) compact() {
	type sample struct {
		at       time.Time
		revision uint64
	}
	var samples []sample // of the last period
	keep, interval := s.config.Retention, 5*time.Minute
	if keep.Period > 0 {
		interval = min(keep.Period/10, time.Hour)
	}
	for done := uint64(1); s.pause(interval); {
		revision := s.revision()
		target := revision - min(revision, keep.Revisions)
		if keep.Period > 0 {
			target, samples = 0, append(samples, sample{time.Now(), revision})
			for len(samples) > 0 && time.Since(samples[0].at) >= keep.Period {
				target, samples = samples[0].revision, samples[1:]
			}
		}
		if leader, _ := s.node.Leader(); leader != s.config.Node.ID || target <= done {
			continue
		}
		if _, err := s.do(s.running, anybody, kv.Compact{Revision: target}); err == nil || errors.Is(err, kv.ErrCompacted) {
			done = target
		} else {
			s.config.Node.Logger.Warn("automatic compaction failed", "revision", target, "error", err)
		}
	}
}

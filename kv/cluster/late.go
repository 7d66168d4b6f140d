package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/lateness"
	"github.com/tenet-go/tenet/kv"
)

// lateWrites finds out whether the writes of causal and eventual keys miss their
// deadlines. Each shard does that for its strong keys.
type lateWrites struct{ causal, eventual *lateness.Meter }

func (s *Store) newLateWrites() lateWrites {
	disk := func() lateness.Disk {
		times := s.server.Host().Log().FrameTimes
		return lateness.Disk{Writes: times.Count, Took: times.Sum}
	}
	return lateWrites{causal: lateness.New(s.rt.Now(), disk), eventual: lateness.New(s.rt.Now(), disk)}
}

// observeWrite records a write that has just ended.
func (s *Store) observeWrite(ctx context.Context, keys kv.Weak, begun time.Time, err error) {
	until, limited := ctx.Deadline()
	if !limited {
		return
	}
	m := s.late.eventual
	if keys == s.causal {
		m = s.late.causal
	}
	m.Observe(begun, s.rt.Since(begun), until.Sub(begun), err == nil)
}

// lateProblems describes the kinds of writes of which most are late.
func (s *Store) lateProblems() (problems []string) {
	describe := func(kind, otherCause string, m *lateness.Meter) {
		f, failing := m.Failing(s.rt.Now())
		if !failing {
			return
		}
		cause := otherCause
		if write := max(f.DiskWrite, s.server.Host().Log().Writing); write >= f.Timeout/4 {
			cause = fmt.Sprintf("this node's disk takes %v for a write; check the disk, or replace the node", durations.Rounded(write, time.Millisecond))
		}
		problems = append(problems, fmt.Sprintf("%d of %d recent %s writes have missed or almost missed their deadlines of about %v: %s",
			f.Late, f.Calls, kind, durations.Rounded(f.Timeout, 10*time.Millisecond), cause))
	}
	describe("causal", "their sessions probably wait for the writes of another node; check the other members and their links", s.late.causal)
	describe("eventual", "the likely cause is another member's disk, or slow links; "+
		"look for a member with a high tenet_log_sync_duration_seconds, and otherwise allow longer deadlines", s.late.eventual)
	return problems
}

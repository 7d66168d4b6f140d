package client

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/shard"
)

// The snapshot before an era respects real time if no result of that era, or of a
// later one, is exposed until all shards have reached the era. So a call spreads
// each new era that it sees. If a shard is unavailable, the call cancels the
// snapshots that are being taken instead.
//
// For that, eras come in series. A call cancels by advancing any one shard to the
// next series. A snapshot is used only if, after all shards have reached its era,
// a read of each finds none in a later series. A cancellation that this read has
// missed came after all shards had the era, so it has exposed nothing early.
//
// The first era of a series has no snapshot, and needs no spreading. Nothing is
// canceled in series 0, in which there may be nodes that confirm no snapshots.
//
// spec/eras/Eras.tla specifies these rules.
const seriesLength = 1 << 32

// seriesStart returns the first era of an era's series.
func seriesStart(era uint64) uint64 { return era - era%seriesLength }

var (
	errNoSnapshot = errors.New("a snapshot needs all shards, and one is unavailable or slow")
	markCanceled  = sched.NewMark("shard: a call cancels snapshots")
)

// spreadTimeout is how long a call waits for shards that it does not touch.
func (s *Store) spreadTimeout() time.Duration { return max(s.interval, s.timeout/2) }

// spreading is the time at which a process began to spread an era.
type spreading struct {
	era   uint64
	since time.Time
}

// settle returns when the results of an era may be exposed.
func (s *Store) settle(ctx context.Context, era uint64) error {
	switch {
	case era <= s.settled.Load() || era == seriesStart(era):
		raise(&s.settled, era)
		return nil
	case era < seriesLength:
		return s.spread(ctx, era)
	}
	return s.spreadOrCancel(ctx, era)
}

// spread advances all shards to an era.
func (s *Store) spread(ctx context.Context, era uint64) error {
	if _, err := s.everywhere(ctx, shard.Advance{Era: era}); err != nil {
		return err
	}
	raise(&s.settled, era)
	return nil
}

func (s *Store) spreadOrCancel(ctx context.Context, era uint64) error {
	// Calls share the timeout, or those with shorter deadlines would never reach it.
	s.mu.Lock()
	if s.spreading.era < era {
		s.spreading = spreading{era, s.rt.Now()}
	}
	left := s.spreadTimeout() - s.rt.Since(s.spreading.since)
	s.mu.Unlock()
	limited, cancel := s.rt.WithTimeout(ctx, left)
	defer cancel()
	if err := s.spread(deadline.Hide(limited), era); err == nil || ctx.Err() != nil {
		return err
	}
	s.rt.Reach(markCanceled)
	if err := s.advanceAny(ctx, seriesStart(era)+seriesLength); err != nil {
		return err
	}
	raise(&s.settled, era)
	return nil
}

// advanceAny returns as soon as one shard has an era.
func (s *Store) advanceAny(ctx context.Context, era uint64) error {
	for retries := 0; ; retries++ {
		t := s.table.Load()
		round, cancel := s.attempt(ctx, retries)
		done := make([]bool, len(t.numbers))
		s.together(len(done), func(i int) {
			a, err := s.send(deadline.Hide(round), shard.Request{Shard: t.numbers[i], Command: shard.Advance{Era: era}})
			if done[i] = err == nil && a.Outcome == shard.Done; done[i] {
				cancel()
			}
		})
		if cancel(); slices.Contains(done, true) {
			return nil
		}
		if err := s.backOff(ctx, t, retries); err != nil {
			return err
		}
	}
}

// readEras reads the eras of all shards.
func (s *Store) readEras(ctx context.Context) (earliest, latest uint64, _ error) {
	answers, err := s.everywhere(ctx, shard.Look{})
	earliest = math.MaxUint64
	for i := range answers {
		earliest, latest = min(earliest, answers[i].Era), max(latest, answers[i].Era)
	}
	raise(&s.settled, seriesStart(latest))
	return earliest, latest, err
}

// checkSeries returns errNoSnapshot if the snapshot before an era is canceled.
func (s *Store) checkSeries(ctx context.Context, era uint64) error {
	_, latest, err := s.readEras(ctx)
	if err == nil && seriesStart(latest) >= era {
		return errNoSnapshot
	}
	return err
}

// confirm returns nil if the snapshot before an era may be used. All shards must
// have reached the era.
func (s *Store) confirm(ctx context.Context, era uint64) error {
	if last := s.confirmed.Load(); seriesStart(last) < era && era <= last {
		return nil
	}
	err := s.checkSeries(ctx, era)
	if err == nil {
		raise(&s.confirmed, era)
	}
	return err
}

// beginSnapshot makes the snapshot before an era readable for a view. After
// errNoSnapshot, the view runs again without one.
func (s *Store) beginSnapshot(ctx context.Context, era uint64) error {
	if era < seriesLength {
		if err := s.spread(ctx, era); err != nil {
			return err
		}
		return s.confirm(ctx, era)
	}
	if failed := s.snapshotFailed.Load(); failed != nil && s.rt.Since(*failed) < s.spreadTimeout() {
		return errNoSnapshot
	}
	// The first step keeps a snapshot that cannot succeed from delaying other calls.
	for _, step := range []func(context.Context, uint64) error{s.checkSeries, s.spread, s.confirm} {
		limited, cancel := s.rt.WithTimeout(ctx, s.spreadTimeout())
		err := step(deadline.Hide(limited), era)
		if err != nil && limited.Err() != nil && ctx.Err() == nil {
			s.snapshotFailed.Store(new(s.rt.Now()))
			err = errNoSnapshot
		}
		if cancel(); err != nil {
			return err
		}
	}
	return nil
}

// leaveSeriesZero advances all shards to series 1, if all members support that.
func (n *node) leaveSeriesZero(ctx context.Context) error {
	earliest, _, err := n.readEras(ctx)
	if err != nil || earliest >= seriesLength {
		return err
	}
	if _, err := n.first.node.DoVersion(ctx, latestVersion, encode(shard.Advance{})); err != nil {
		return err
	}
	return n.spread(ctx, seriesLength)
}

package client

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/lock"
)

// A restored cluster does not know the locks that were granted after its backup. It waits until
// they have all expired, and so needs a limit for the TTL of every client.

// DefaultLongestTTL is the limit of a cluster that sets none.
const DefaultLongestTTL = time.Minute

// askLongestTTL is a query that the Service answers itself, with its first byte and the limit in
// ticks. It differs from the first bytes of questions, long polls and answers.
const askLongestTTL = "\x61"

func (s *Service) longestTicks() uint64 {
	return lock.Ticks(max(s.LongestTTL, DefaultLongestTTL))
}

func (s *Service) answerLongestTTL() string {
	return string(wire.AppendUints([]byte(askLongestTTL), s.longestTicks()))
}

// Renumber implements replicated.Renumberer.
func (s *Service) Renumber(origin string, now time.Time) {
	s.Table.Renumber(origin, now)
	s.origin.Store(new(s.Origin()))
}

// RenumberDelay is for package replicated. It returns for how long after its start a node
// with this origin must serve nothing.
func (s *Service) RenumberDelay(_ private.Key, origin string) time.Duration {
	if renumbered := s.origin.Load(); renumbered != nil && *renumbered == origin {
		return 0
	}
	return s.InitDelay(private.Key{})
}

// InitDelay is for package replicated. It returns how long the locks of an earlier cluster may last.
func (s *Service) InitDelay(private.Key) time.Duration {
	return cmp.Or(s.delay, time.Duration(s.longestTicks())*lock.Tick)
}

// ShortenDelay is for Tenet's own tests, whose clients have a short TTL.
func (s *Service) ShortenDelay(_ private.Key, delay time.Duration) { s.delay = delay }

// checkTTL returns an error if a TTL exceeds the cluster's limit.
func checkTTL(ctx context.Context, log Log, ttl time.Duration) error {
	if ttl <= DefaultLongestTTL {
		return nil
	}
	answer, err := log.Query(ctx, askLongestTTL)
	if err != nil {
		return outcome.NotApplied(err)
	}
	if len(answer) == 0 || answer[:1] != askLongestTTL {
		return nil // a node of release 7, or a bare lock.Table, has no limit
	}
	r := wire.OfString(answer[1:])
	longest := time.Duration(r.AtMost("ticks", lock.MaxTTL)) * lock.Tick
	if r.End() == nil && ttl > longest {
		return outcome.NotApplied(fmt.Errorf("the TTL is %v, but the cluster allows at most %v: "+
			"lower it, or raise LongestTTL (flag --longest-ttl) on all servers", ttl, longest))
	}
	return nil
}

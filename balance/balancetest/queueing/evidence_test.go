//go:build extended

package queueing

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance/choose"
	"github.com/tenet-go/tenet/explore/evidence"
)

func TestEvidence(t *testing.T) {
	r := Evidence(t.Context(), evidence.Options{Seed: 1})
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.Equal(t, evidence.Undecided, Evidence(ctx, evidence.Options{}).Outcome)
}

// leaking does not report successes.
type leaking struct{ table }

func (l leaking) Pick(now time.Duration) (int, func(Answer)) {
	backend, done := l.table.Pick(now)
	return backend, func(a Answer) {
		if a.Failed {
			done(a)
		}
	}
}

func TestEachCheckCanFail(t *testing.T) {
	with := func(spoil func(*choose.Config)) maker {
		return func(s Scenario, n int, c choose.Config) ([]Balancer, error) {
			spoil(&c)
			return s.Tables(n, c)
		}
	}
	for want, tables := range map[string]maker{
		"requests fail in an outage":   with(func(c *choose.Config) { c.EjectAfter = -1 }),
		"no requests after its outage": with(func(c *choose.Config) { c.EjectFor = time.Hour }),
		"of a simpler policy":          with(func(c *choose.Config) { c.Policy = min(c.Policy, choose.PowerOfTwo) }),
		"open requests": func(s Scenario, _ int, c choose.Config) ([]Balancer, error) {
			all, err := s.Tables(1, c)
			return []Balancer{leaking{all[0].(table)}}, err
		},
	} {
		r := judge(t.Context(), evidence.Options{Seed: 1}, tables)
		require.Equal(t, evidence.Violated, r.Outcome, want)
		require.Contains(t, r.Result, want)
	}
}

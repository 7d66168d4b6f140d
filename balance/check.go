package balance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// Check is an active health check.
type Check struct {
	// Probe returns nil if a backend is healthy. It is called concurrently for
	// all backends, and must return when ctx is done. See [HTTPProbe].
	Probe func(ctx context.Context, b Backend) error
	// Every is the probe interval. 0 means 2 seconds.
	Every time.Duration
	// Timeout limits each probe. 0 means Every. Rounds of probes do not overlap.
	Timeout time.Duration
	// Fall is the number of consecutive failed probes that mark a backend down.
	// Rise is the number of consecutive successful probes that mark it healthy. 0
	// means 3 for Fall and 2 for Rise.
	Fall, Rise int
}

// Watch probes the backends, including those added later, until ctx is done. It
// then returns nil, and each backend keeps its last health status. If c is
// invalid, Watch returns an error immediately.
func (p *Pool) Watch(ctx context.Context, c Check) error {
	if c.Probe == nil {
		return errors.New("balance: Check.Probe is nil: set it, for example to HTTPProbe")
	}
	if c.Every < 0 || c.Timeout < 0 || c.Fall < 0 || c.Rise < 0 {
		return fmt.Errorf("balance: Check has Every %v, Timeout %v, Fall %d and Rise %d, expected no negative value", c.Every, c.Timeout, c.Fall, c.Rise)
	}
	c.Every, c.Fall, c.Rise = cmp.Or(c.Every, 2*time.Second), cmp.Or(c.Fall, 3), cmp.Or(c.Rise, 2)
	c.Timeout = cmp.Or(c.Timeout, c.Every)
	ticker := time.NewTicker(c.Every)
	defer ticker.Stop()
	var streaks map[string]int
	for ctx.Err() == nil {
		streaks = p.probe(ctx, c, streaks)
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
	return nil
}

// probe probes each backend once. A streak counts consecutive successful
// probes, or consecutive failures if it is negative.
func (p *Pool) probe(ctx context.Context, c Check, before map[string]int) map[string]int {
	limited, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	all := slices.DeleteFunc(p.Status(), func(s Status) bool { return s.Removed })
	streaks := make([]int, len(all))
	var probes sync.WaitGroup
	for i, s := range all {
		probes.Go(func() {
			if c.Probe(limited, s.Backend) == nil {
				streaks[i] = max(before[s.Address], 0) + 1
			} else {
				streaks[i] = min(before[s.Address], 0) - 1
			}
			if ctx.Err() == nil && (streaks[i] >= c.Rise || -streaks[i] >= c.Fall) {
				p.SetHealthy(s.Address, streaks[i] > 0)
			}
		})
	}
	probes.Wait()
	after := make(map[string]int, len(all))
	for i, s := range all {
		after[s.Address] = streaks[i]
	}
	return after
}

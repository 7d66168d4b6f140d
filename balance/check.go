package balance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/callback"
)

// Check is an active health check.
type Check struct {
	// Probe returns nil if a backend is healthy. It is called concurrently for
	// all backends, and must return when ctx is done. See [HTTPProbe].
	//
	// A probe that panics, or overruns Timeout by 5 s, is logged to slog.Default()
	// and counts as failed. Its backend is not probed again until it has returned.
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
	w := &watch{pool: p, check: c}
	for ctx.Err() == nil {
		w.round(ctx)
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
	return nil
}

// probeGrace is how long a round waits for a probe whose context has ended.
const probeGrace = 5 * time.Second

// watch is the state of one call of Watch.
type watch struct {
	pool  *Pool
	check Check
	// streaks counts the consecutive successful probes of each address, or the
	// consecutive failures if it is negative.
	streaks map[string]int
	// probing has the addresses whose Probe has not returned.
	probing sync.Map
	panics  callback.Panics
}

// round probes each backend once.
func (w *watch) round(ctx context.Context) {
	c := w.check
	limited, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	all := slices.DeleteFunc(w.pool.Status(), func(s Status) bool { return s.Removed })
	streaks := make([]int, len(all))
	var probes sync.WaitGroup
	for i, s := range all {
		probes.Go(func() {
			if w.isHealthy(limited, s.Backend) {
				streaks[i] = max(w.streaks[s.Address], 0) + 1
			} else {
				streaks[i] = min(w.streaks[s.Address], 0) - 1
			}
			if ctx.Err() == nil && (streaks[i] >= c.Rise || -streaks[i] >= c.Fall) {
				w.pool.SetHealthy(s.Address, streaks[i] > 0)
			}
		})
	}
	probes.Wait()
	w.streaks = make(map[string]int, len(all))
	for i, s := range all {
		w.streaks[s.Address] = streaks[i]
	}
}

// isHealthy probes a backend. It gives up on a probe that ignores ctx, which would
// otherwise end the checks of all backends. It starts no second one beside it.
func (w *watch) isHealthy(ctx context.Context, b Backend) bool {
	if _, isStuck := w.probing.LoadOrStore(b.Address, nil); isStuck {
		return false
	}
	result := make(chan error, 1)
	go func() {
		err := callback.Run("Check.Probe", func() error { return w.check.Probe(ctx, b) })
		w.panics.Note(slog.Default(), time.Now(), err)
		w.probing.Delete(b.Address)
		result <- err
	}()
	select {
	case err := <-result:
		return err == nil
	case <-ctx.Done():
	}
	select {
	case err := <-result:
		return err == nil
	case <-time.After(probeGrace):
		slog.Error("balance: the application's Check.Probe ignores its context, so the backend fails its checks until that returns", "backend", b.Address)
		return false
	}
}

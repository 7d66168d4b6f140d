package processes

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
)

const (
	servers   = 3
	burst     = 30 // requests in a row that must succeed
	faultTime = time.Second
	timeout   = 500 * time.Millisecond // of a request and of a probe
)

// run is the faultrun.Workload.
type run struct {
	// spoil injects a bug between the client and the pool.
	spoil func(*balance.Transport) http.RoundTripper

	cluster               *faultrun.Cluster
	pool                  *balance.Pool
	client                *http.Client
	crashes, sent, failed int
}

func (r *run) Report() (string, evidence.Figures) {
	return fmt.Sprintf("%d requests to %d HTTP servers (%d failed), %d crashes: each killed server was avoided, and used again after its restart; no request leaked",
			r.sent, servers, r.failed, r.crashes),
		evidence.Figures{"crashes": r.crashes, "requests": r.sent, "failed": r.failed}
}

func (r *run) Run(ctx context.Context, c *faultrun.Cluster) (err error) {
	c.Start(ctx)
	var backends []balance.Backend
	for _, m := range c.Members {
		backends = append(backends, balance.Backend{Address: m.Address()})
	}
	if r.pool, err = balance.NewWithConfig(backends, settings); err != nil {
		return err
	}
	base := &http.Transport{}
	defer base.CloseIdleConnections()
	transport := &balance.Transport{Pool: r.pool, Base: base}
	r.cluster, r.client = c, &http.Client{Transport: transport, Timeout: timeout}
	if r.spoil != nil {
		r.client.Transport = r.spoil(transport)
	}

	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	watching.Go(func() {
		check := balance.Check{Probe: balance.HTTPProbe(&http.Client{Transport: base}, "/"), Every: 50 * time.Millisecond, Timeout: timeout}
		if err := r.pool.Watch(ctx, check); err != nil {
			c.Violate("%v", err)
		}
	})

	decks, random := c.Decks([]processtest.Fault{processtest.Pause, processtest.PowerFailure, processtest.RollingRestart}), c.Random(100)
	c.Repeat(ctx, func() {
		r.crash(ctx, c.Members[random.IntN(servers)])
		c.Suffer(ctx, faultTime, decks, func(ctx context.Context) {
			for ; ctx.Err() == nil; processtest.Sleep(ctx, 10*time.Millisecond) {
				_, _ = r.ask(ctx) // it may fail
			}
		})
		r.await(ctx, faultrun.Healed, nil)
	})
	return nil
}

// crash kills a server, and restarts it once the pool avoids it.
func (r *run) crash(ctx context.Context, victim *processtest.Member) {
	victim.Kill()
	r.await(ctx, fmt.Sprintf("server %d was killed", victim.ID), victim)
	if ctx.Err() == nil {
		r.crashes++
		victim.Start(ctx)
		r.await(ctx, fmt.Sprintf("server %d restarted", victim.ID), nil)
	}
}

// await sends requests until the pool has adapted to an event.
func (r *run) await(ctx context.Context, event string, dead *processtest.Member) {
	answered := map[byte]bool{}
	r.cluster.Expect(ctx, event, func(ctx context.Context) error {
		for range burst {
			server, err := r.ask(ctx)
			if err != nil {
				return fmt.Errorf("requests fail: %w", err)
			}
			answered[server] = true
		}
		all := r.pool.Status()
		for _, m := range r.cluster.Members {
			switch s := all[slices.IndexFunc(all, func(s balance.Status) bool { return s.Address == m.Address() })]; {
			case s.Open != 0:
				return fmt.Errorf("server %d has %d open requests, though all have ended", m.ID, s.Open)
			case s.Down != (m == dead):
				return fmt.Errorf("server %d is down: %t", m.ID, s.Down)
			case m != dead && !answered[byte(m.ID)]:
				return fmt.Errorf("server %d gets no requests", m.ID)
			}
		}
		return nil
	})
}

// ask sends a request through the pool, and returns which server responded.
func (r *run) ask(ctx context.Context) (server byte, err error) {
	defer func() {
		if r.sent++; err != nil {
			r.failed++
		}
	}()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://service.invalid/", http.NoBody)
	if err != nil {
		return 0, err
	}
	resp, err := r.client.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	var number [1]byte
	_, err = io.ReadFull(resp.Body, number[:])
	return number[0], err
}

package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"time"
)

// service is the whole system, as the parent process sees it.
type service struct {
	config
	processes *processes
	platform  *platform
	out       *log.Logger
	began     time.Time
}

// run starts the service, plays the story, and ends all processes.
func run(ctx context.Context, out io.Writer) (*record, error) {
	dir, err := os.MkdirTemp("", "elastic")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	defer func() { _ = listener.Close() }()
	free, err := freeAddresses(7)
	if err != nil {
		return nil, err
	}

	s := &service{
		config: config{Stores: free[0:3], Locks: free[3:6], Gateway: free[6], Platform: listener.Addr().String(), Dir: dir},
		out:    log.New(out, "", 0),
		began:  time.Now(),
	}
	s.processes = &processes{shared: s.config, say: s.say}
	defer s.processes.close()
	s.platform = &platform{processes: s.processes, gateway: s.Gateway, say: s.say}
	go func() { _ = http.Serve(listener, s.platform.handler()) }() // until the listener is closed

	if err := s.start(ctx); err != nil {
		return nil, fmt.Errorf("start the service: %w", err)
	}
	return s.play(ctx)
}

// start starts everything but the workers. The acting scaler starts those.
func (s *service) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	s.say("starting a registry of three nodes, a gateway and two scalers")
	for i, address := range s.Stores {
		if err := s.processes.start("registry", fmt.Sprint("registry-", i+1), address); err != nil {
			return err
		}
	}
	if err := s.processes.start("gateway", "gateway", s.Gateway); err != nil {
		return err
	}
	// A scaler would report the missing gateway.
	if err := waitFor(ctx, func() bool { return s.hasWorkers(ctx, 0) }); err != nil {
		return err
	}
	for _, name := range []string{"scaler-1", "scaler-2"} {
		if err := s.processes.start("scaler", name, ""); err != nil {
			return err
		}
	}
	return waitFor(ctx, func() bool { return s.hasWorkers(ctx, policy.Min) })
}

// workers counts the workers that are running, and those of them that are ready.
func (s *service) workers(ctx context.Context) (running, ready int, err error) {
	replicas, err := s.platform.Replicas(ctx)
	for _, r := range replicas {
		if r.Ready {
			ready++
		}
	}
	return len(replicas), ready, err
}

// hasWorkers reports whether exactly n workers are running, and all are ready.
func (s *service) hasWorkers(ctx context.Context, n int) bool {
	running, ready, err := s.workers(ctx)
	return err == nil && running == n && ready == n
}

func (s *service) say(format string, args ...any) {
	s.out.Printf("%4.1f s  %s", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
}

// tick is the interval of all polling.
const tick = 100 * time.Millisecond

// waitFor polls until a condition holds, or until ctx ends.
func waitFor(ctx context.Context, holds func() bool) error {
	for !holds() {
		select {
		case <-time.After(tick):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

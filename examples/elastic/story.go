package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// step is a part of the story. It begins with its fault, if it has one.
type step struct {
	name string
	// rate is the load in calls a second, after rampSeconds.
	rate float64
	// seconds is the least duration.
	seconds float64
	fault   func(*service, context.Context) error
}

const (
	firstRate   = 45
	rampSeconds = 5
)

var story = []step{
	{name: "load rises", rate: 165, seconds: 8},
	{name: "worker killed", rate: 165, seconds: 5, fault: (*service).killWorker},
	{name: "scaler killed", rate: 255, seconds: 7, fault: (*service).killScaler},
	{name: "registry leader killed", rate: 255, seconds: 7, fault: (*service).killRegistryLeader},
	{name: "quick 429s", rate: 255, seconds: 4, fault: breakWorker(429)},
	{name: "quick 500s", rate: 255, seconds: 4, fault: breakWorker(500)},
	{name: "load falls", rate: firstRate, seconds: 11},
}

func (s *service) play(ctx context.Context) (*record, error) {
	r := &record{began: s.began}
	load := startLoad(ctx, s.Gateway, firstRate, r)
	defer load.stop()
	for _, step := range story {
		s.say("== %s", step.name)
		r.beginStep(step.name)
		if err := s.playStep(ctx, step, load, r); err != nil {
			return nil, fmt.Errorf("in the step %q: %w", step.name, err)
		}
	}
	return r, nil
}

// playStep returns when the step's time is over, and the workers suit its load.
func (s *service) playStep(ctx context.Context, step step, load *load, r *record) error {
	needed := int(math.Ceil(step.rate / policy.Target))
	ctx, cancel := context.WithTimeoutCause(ctx, time.Minute, fmt.Errorf("the service did not settle at %d workers within a minute", needed))
	defer cancel()

	// A fault may last for a while, and the samples must go on meanwhile.
	injected := make(chan error, 1)
	go func() {
		if step.fault == nil {
			injected <- nil
			return
		}
		injected <- step.fault(s, ctx)
	}()

	began, from := time.Now(), load.rate()
	err := waitFor(ctx, func() bool {
		elapsed := time.Since(began).Seconds()
		load.setRate(from + (step.rate-from)*min(elapsed/rampSeconds, 1))
		running, ready, err := s.workers(ctx)
		if err != nil {
			return false
		}
		r.addSample(load.rate(), ready)
		isFaultOver := len(injected) == 1
		return elapsed >= step.seconds && isFaultOver && running == needed && ready == needed
	})
	if err != nil {
		return err
	}
	return <-injected
}

func (s *service) oldestWorker() (*process, error) {
	workers := s.processes.withRole("worker")
	if len(workers) == 0 {
		return nil, errors.New("no worker is running")
	}
	return workers[0], nil
}

func (s *service) killWorker(context.Context) error {
	worker, err := s.oldestWorker()
	if err != nil {
		return err
	}
	s.say("killing %s", worker.Name)
	s.processes.kill(worker.Name)
	return nil
}

func (s *service) killScaler(ctx context.Context) error {
	conn := replicated.NewClient(s.Locks, replicated.ClientConfig{})
	defer func() { _ = conn.Close() }()
	locks, err := lock.New(conn, lock.Config{})
	if err != nil {
		return err
	}
	for election, err := range locks.Observe(ctx, "scale/worker") {
		if err != nil {
			return err
		}
		if len(election.Holders) > 0 {
			acting := election.Holders[0].Note
			s.say("killing %s, which is acting, while the load rises", acting)
			s.processes.kill(acting)
			break
		}
	}
	return nil
}

func (s *service) killRegistryLeader(ctx context.Context) error {
	return waitFor(ctx, func() bool {
		for _, node := range s.processes.withRole("registry") {
			status, err := replicated.FetchStatus(ctx, node.Address, replicated.ClientConfig{})
			if err == nil && status.Role == "leader" {
				s.say("killing %s, the leader", node.Name)
				s.processes.kill(node.Name)
				return true
			}
		}
		return false
	})
}

// breakWorker makes a worker fail every call at once, for three seconds.
func breakWorker(status int) func(*service, context.Context) error {
	return func(s *service, ctx context.Context) error {
		worker, err := s.oldestWorker()
		if err != nil {
			return err
		}
		s.say("%s responds to every call with %d, for 3 s", worker.Name, status)
		if err := post(ctx, worker.Address, fmt.Sprint("/break/", status)); err != nil {
			return err
		}
		time.Sleep(3 * time.Second)
		return post(ctx, worker.Address, "/break/0")
	}
}

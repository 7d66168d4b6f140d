package main

import (
	"context"
	"net/http"
	"slices"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/scale"
)

// platform is a scale.Platform whose replicas are processes on this machine. In
// production, these four methods call a cloud or a container runtime.
type platform struct {
	processes *processes
	gateway   string
	say       func(format string, args ...any)
}

// Replicas lists the workers. A worker is ready when the gateway knows it.
func (p *platform) Replicas(ctx context.Context) ([]scale.Replica, error) {
	pool, err := p.pool(ctx)
	if err != nil {
		return nil, err
	}
	var replicas []scale.Replica
	for _, worker := range p.processes.withRole("worker") {
		replicas = append(replicas, scale.Replica{Name: worker.Name, Ready: slices.Contains(pool, worker.Address)})
	}
	return replicas, nil
}

// Start starts a worker, unless it is running.
func (p *platform) Start(_ context.Context, name string) error {
	addresses, err := freeAddresses(1)
	if err != nil {
		return err
	}
	return p.processes.start("worker", name, addresses[0])
}

// Drain deregisters a worker, and waits until it has left the gateway's pool. A
// pool lists a removed backend until its last request has ended.
func (p *platform) Drain(ctx context.Context, name string) error {
	worker := p.processes.find(name)
	if worker == nil {
		return nil
	}
	if err := post(ctx, worker.Address, "/deregister"); err != nil {
		return err
	}
	return waitFor(ctx, func() bool {
		pool, err := p.pool(ctx)
		return err == nil && !slices.Contains(pool, worker.Address)
	})
}

// Stop ends a worker. It has been drained, so it can simply be killed.
func (p *platform) Stop(_ context.Context, name string) error {
	p.processes.kill(name)
	p.say("%s is drained and stopped", name)
	return nil
}

// pool returns the addresses in the gateway's pool.
func (p *platform) pool(ctx context.Context) (addresses []string, err error) {
	var backends []balance.Status
	if err := get(ctx, p.gateway, "/pool", &backends); err != nil {
		return nil, err
	}
	for _, b := range backends {
		addresses = append(addresses, b.Address)
	}
	return addresses, nil
}

// handler serves the platform to the scalers.
func (p *platform) handler() http.Handler {
	byName := func(method func(context.Context, string) error) http.Handler {
		return respond(func(r *http.Request) (any, error) { return nil, method(r.Context(), r.PathValue("name")) })
	}
	mux := http.NewServeMux()
	mux.Handle("GET /replicas", respond(func(r *http.Request) (any, error) { return p.Replicas(r.Context()) }))
	mux.Handle("POST /start/{name}", byName(p.Start))
	mux.Handle("POST /drain/{name}", byName(p.Drain))
	mux.Handle("POST /stop/{name}", byName(p.Stop))
	return mux
}

package main

import (
	"context"
	"log"
	"net/http"
	"sync"
	"time"

	"github.com/tenet-go/tenet/balance"
	kv "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
)

// runGateway passes each request to one of the registered workers.
func runGateway(ctx context.Context, c config) error {
	store := kv.New(replicated.NewClient(c.Stores, replicated.ClientConfig{}))
	pool := balance.New(nil, balance.PeakEWMA)
	// The probe keeps a worker in use if it responds, but has lost the registry.
	probe := balance.HTTPProbe(nil, "/healthz")
	report := func(err error) { log.Print(err) }
	stop, err := discovery.FeedWithProbe(ctx, store, "workers/", pool, probe, report)
	if err != nil {
		return err
	}
	defer stop()

	// By default, net/http keeps only two idle connections to each worker.
	base := http.DefaultTransport.(*http.Transport).Clone()
	base.MaxIdleConns = 0 // no limit for all backends together
	base.MaxIdleConnsPerHost = 100
	proxy := balance.Proxy(pool)
	proxy.Transport = &balance.Transport{Pool: pool, Base: base}

	// The load is measured here, so it includes requests that no worker serves.
	var load meter
	mux := http.NewServeMux()
	mux.HandleFunc("POST /work", func(w http.ResponseWriter, r *http.Request) {
		load.add()
		proxy.ServeHTTP(w, r)
	})
	mux.Handle("GET /load", respond(func(*http.Request) (any, error) { return load.perSecond(), nil }))
	mux.Handle("GET /pool", respond(func(*http.Request) (any, error) { return pool.Status(), nil }))
	return http.ListenAndServe(c.Address, mux)
}

// meter counts the requests of the last second.
type meter struct {
	mu       sync.Mutex
	arrivals []time.Time
}

func (m *meter) add() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forget()
	m.arrivals = append(m.arrivals, time.Now())
}

func (m *meter) perSecond() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forget()
	return len(m.arrivals)
}

func (m *meter) forget() {
	for len(m.arrivals) > 0 && time.Since(m.arrivals[0]) > time.Second {
		m.arrivals = m.arrivals[1:]
	}
}

package main

import (
	"context"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/balance"
	kv "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
)

const (
	// ttl is how long a dead worker stays registered.
	ttl = 3 * time.Second
	// grace is how much longer the gateway uses a worker that still responds.
	grace = time.Minute
)

// runWorker serves requests. It listens before it registers, because the gateway
// may call it at once.
func runWorker(ctx context.Context, c config) error {
	listener, err := net.Listen("tcp", c.Address)
	if err != nil {
		return err
	}
	store := kv.New(replicated.NewClient(c.Stores, replicated.ClientConfig{}))
	registration, err := discovery.RegisterWithGrace(ctx, store, "workers/"+c.Name, balance.Backend{Address: c.Address}, ttl, grace)
	if err != nil {
		return err
	}

	w := &worker{slots: make(chan struct{}, 2)}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /work", w.work)
	mux.HandleFunc("POST /break/{status}", w.setBroken)
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.Handle("POST /deregister", respond(func(r *http.Request) (any, error) {
		return nil, registration.Close(r.Context())
	}))
	return http.Serve(listener, mux)
}

// worker serves two requests at a time, in 40 ms on average. So it can serve 50
// requests a second.
type worker struct {
	slots chan struct{}
	// broken is the status with which every request fails at once, or 0.
	broken atomic.Int64
}

func (w *worker) work(out http.ResponseWriter, r *http.Request) {
	if status := w.broken.Load(); status != 0 {
		out.WriteHeader(int(status))
		return
	}
	// Work for callers that have given up would prolong an overload.
	select {
	case w.slots <- struct{}{}:
	case <-r.Context().Done():
		return
	}
	time.Sleep(30*time.Millisecond + rand.N(20*time.Millisecond))
	<-w.slots
}

func (w *worker) setBroken(out http.ResponseWriter, r *http.Request) {
	status, err := strconv.ParseInt(r.PathValue("status"), 10, 64)
	if err != nil {
		http.Error(out, err.Error(), http.StatusBadRequest)
		return
	}
	w.broken.Store(status)
}

package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// timeout is how long a request waits for other nodes.
const timeout = 2 * time.Second

// handler serves a request whose path has a key and an optional value.
type handler func(ctx context.Context, key, value string) (any, error)

func handle(pattern string, h handler) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		result, err := h(ctx, r.PathValue("key"), r.PathValue("value"))
		switch {
		case err == nil:
			w.Header().Set("Content-Type", "text/plain; charset=utf-8")
			fmt.Fprintln(w, result)
		case errors.Is(err, kv.ErrNotFound):
			http.Error(w, err.Error(), http.StatusNotFound)
		case errors.Is(err, replicated.ErrNotApplied), errors.Is(err, replicated.ErrUnknown), ctx.Err() != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			http.Error(w, err.Error(), http.StatusConflict)
		}
	})
}

func get[T any](m *kv.Map[T]) handler {
	return func(ctx context.Context, key, _ string) (any, error) {
		e, err := m.Get(ctx, key)
		return e.Value, err
	}
}

// serve registers the read handlers and serves until SIGINT or SIGTERM. A
// header carries each client's session.
func serve(clients net.Listener, store *cluster.Store, reading map[string]handler) {
	for name, h := range reading {
		handle("GET /"+name+"/{key}", h)
	}
	go func() { log.Fatal(http.Serve(clients, cluster.Sessions(http.DefaultServeMux))) }()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := store.Wait(ctx)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

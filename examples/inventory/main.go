// Command inventory sells from a stock that never goes below zero, for
// applications. Start three nodes, with N from 1 to 3:
//
//	go run ./examples/inventory -id N -dir /tmp/inventoryN -http localhost:800N -peers 1=localhost:7001,2=localhost:7002,3=localhost:7003
//
// Then:
//
//	curl -X POST localhost:8001/lamps/30  # a delivery
//	curl -X POST localhost:8002/lamps/-11 # an order, at any node
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/replicated"
)

func main() {
	node := replicated.Flags(flag.CommandLine)
	address := flag.String("http", "localhost:8001", "the address of the shop")
	flag.Parse()
	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	counters, err := tenet.StartCounters(ctx, *node, group.Config{})
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(http.ListenAndServe(*address, shop(counters))) }()
	select {
	case <-ctx.Done():
	case <-counters.Done():
		log.Fatal(counters.Err())
	}
	if err := counters.Shutdown(context.Background()); err != nil { // hands its rights over
		log.Fatal(err)
	}
}

func shop(counters *group.Counters) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /{item}/{amount}", func(w http.ResponseWriter, r *http.Request) {
		amount, err := strconv.ParseInt(r.PathValue("amount"), 10, 32)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		left, err := counters.Add(r.Context(), group.Key{Name: r.PathValue("item"), Bounded: true}, amount)
		switch {
		case err == nil:
			fmt.Fprintln(w, left, "left")
		case errors.Is(err, group.ErrSoldOut):
			http.Error(w, "sold out", http.StatusConflict)
		case errors.Is(err, tenet.ErrNotApplied): // safe to retry
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default: // it may have been counted, and no read can tell
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	return mux
}

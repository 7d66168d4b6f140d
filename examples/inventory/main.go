// Command inventory sells from a stock that never goes below zero, for
// applications. Start one process for each node in -peers, and then:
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

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/replicated"
)

func main() {
	node := replicated.Flags(flag.CommandLine)
	address := flag.String("http", "localhost:8001", "the address of the shop")
	flag.Parse()
	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt)
	counters, err := tenet.StartCounters(ctx, *node, group.Config{})
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(http.ListenAndServe(*address, shop(counters))) }()
	<-ctx.Done()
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
		default: // it may have been counted
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	return mux
}

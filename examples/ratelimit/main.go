// Command ratelimit admits 100 requests per user and minute across several nodes,
// for applications. Start three nodes, with N from 1 to 3:
//
//	go run ./examples/ratelimit -id N -dir /tmp/ratelimitN -http localhost:800N -peers 1=localhost:7001,2=localhost:7002,3=localhost:7003
//
// Then:
//
//	curl -i localhost:8001/alice
//
// It limits no request while the user has made at most 100 in the minute. It may
// admit more: at most those that the other nodes have admitted within one
// replication delay. During a partition, each side admits up to 100.
package main

import (
	"context"
	"flag"
	"log"
	"net/http"
	"time"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/replicated"
)

const limit, window = 100, time.Minute

func allow(ctx context.Context, counters *group.Counters, user string) (bool, error) {
	// The counter outlives its window, in case the clocks differ.
	expires := time.Now().Truncate(window).Add(2 * window)
	count, err := counters.Add(ctx, group.Key{Name: user, Expires: expires}, 1)
	return err == nil && count <= limit, err
}

func main() {
	node := replicated.Flags(flag.CommandLine)
	address := flag.String("http", "localhost:8001", "the address of the service")
	flag.Parse()
	counters, err := tenet.StartCounters(context.Background(), *node, group.Config{})
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("/{user}", func(w http.ResponseWriter, r *http.Request) {
		switch allowed, err := allow(r.Context(), counters, r.PathValue("user")); {
		case err != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		case !allowed:
			http.Error(w, "too many requests", http.StatusTooManyRequests)
		}
	})
	go func() { log.Fatal(http.ListenAndServe(*address, nil)) }()
	<-counters.Done()
	log.Fatal(counters.Err())
}

// Command elastic is an example for applications: a service that grows and shrinks
// with its load, and survives faults. It runs discovery, the load balancer and the
// autoscaler together, as processes on this machine:
//
//	registry.go  three nodes with a key-value store and a lock service
//	worker.go    serves requests, and registers itself
//	gateway.go   balances requests over the registered workers
//	scaler.go    two instances, of which one sets the number of workers
//	platform.go  starts, drains and stops workers for the scalers
//
// story.go changes the load and injects the faults. A run takes about 50 seconds,
// and draws its load, workers and latency.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	log.SetFlags(0)
	if isChild() {
		log.Fatal(runChild())
	}

	picture := flag.String("picture", "elastic.svg", "the `file` for the picture of the run")
	flag.Parse()
	if flag.NArg() > 0 {
		log.Fatalf("unexpected argument %q: the only option is -picture", flag.Arg(0))
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	record, err := run(ctx, os.Stdout)
	stop()
	if err != nil {
		log.Fatal(err)
	}
	record.summarize(os.Stdout)
	if err := os.WriteFile(*picture, record.draw(), 0o644); err != nil {
		log.Fatalf("%v: choose another file with -picture", err)
	}
	fmt.Println("\nThe picture is in", *picture)
}

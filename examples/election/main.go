// Command election is an example for applications: each instance is a candidate
// in a leader election, and prints who leads. It needs tenet lock serve.
//
// On SIGTERM or an interrupt, a leader finishes its work before the next one starts.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// shutdownTimeout is how long a leader may take to stop. If it needs longer, the
// process exits with an error, and the next leader waits for the lock to expire.
const shutdownTimeout = 10 * time.Second

func main() {
	name := flag.String("name", fmt.Sprint("process ", os.Getpid()), "this candidate's name")
	servers := flag.String("servers", "127.0.0.1:7400", "addresses of the lock servers")
	cleanup := flag.Duration("cleanup", time.Second, "how long the leader's work takes to stop")
	flag.Parse()

	work := func(ctx context.Context) error {
		fmt.Println("the work begins")
		<-ctx.Done() // do the leader's work until then, fenced by lock.TokenFrom(ctx)
		time.Sleep(*cleanup)
		fmt.Println("the work has ended")
		return nil
	}
	conn := replicated.NewClient(strings.Split(*servers, ","), replicated.ClientConfig{})
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, conn, *name, work, os.Stdout)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

// run is a candidate until ctx ends.
func run(ctx context.Context, conn client.Log, name string, work func(context.Context) error, out io.Writer) error {
	locks, err := client.New(conn, client.Config{})
	if err != nil {
		return err
	}
	go campaign(ctx, locks, name, work)
	err = observe(ctx, locks, out)

	// Close waits for the work, so it needs a context that has not ended.
	shutdown, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	return errors.Join(err, locks.Close(shutdown))
}

// campaign runs work whenever this candidate is the leader.
func campaign(ctx context.Context, locks *client.Locks, name string, work func(context.Context) error) {
	for {
		held, err := locks.Lead(ctx, "scheduler", name)
		if err == nil {
			err = held.Run(ctx, work) // resigns when work has returned
		}
		lost := errors.Is(err, client.ErrLost) || errors.Is(err, client.ErrExpired)
		switch {
		case ctx.Err() != nil:
			return
		case err != nil && !lost:
			log.Print(err)
			return
		}
	}
}

// observe prints each leader until ctx ends.
func observe(ctx context.Context, locks *client.Locks, out io.Writer) error {
	for election, err := range locks.Observe(ctx, "scheduler") {
		if err != nil && ctx.Err() == nil {
			return err
		}
		for _, leader := range election.Holders { // none or one
			fmt.Fprintln(out, leader.Note, "leads")
		}
	}
	return nil
}

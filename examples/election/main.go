// Command election is an example for applications: each instance is a candidate
// in a leader election, and prints who leads. It needs tenet lock serve.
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

	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

func main() {
	name := flag.String("name", fmt.Sprint("process ", os.Getpid()), "this candidate's name")
	servers := flag.String("servers", "127.0.0.1:7400", "addresses of the lock servers")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, replicated.NewClient(strings.Split(*servers, ","), replicated.ClientConfig{}), *name, os.Stdout)
	stop()
	if !errors.Is(err, context.Canceled) {
		log.Fatal(err)
	}
}

func run(ctx context.Context, conn client.Log, name string, out io.Writer) error {
	locks, err := client.New(conn, client.Config{})
	if err != nil {
		return err
	}
	defer locks.Close(ctx) //nolint:errcheck // it resigns, or else the TTL does
	go campaign(ctx, locks, name)
	for election, err := range locks.Observe(ctx, "scheduler") {
		if err != nil {
			return err
		}
		for _, leader := range election.Holders { // none or one
			fmt.Fprintln(out, leader.Note, "leads")
		}
	}
	return nil
}

func campaign(ctx context.Context, locks *client.Locks, name string) {
	for {
		held, err := locks.Lead(ctx, "scheduler", name)
		if err == nil {
			<-held.Context().Done() // do the leader's work until then, fenced by held.Token()
		} else if !errors.Is(err, client.ErrLost) && !errors.Is(err, client.ErrExpired) {
			log.Print(err)
			return
		}
	}
}

// Command ledger is an example for applications: one node of a replicated
// ledger that keeps its state in bbolt.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"github.com/tenet-go/tenet/examples/ledger"
	"github.com/tenet-go/tenet/replicated"
)

func main() {
	config := replicated.Flags(flag.CommandLine)
	path := flag.String("db", "ledger.db", "database `file`")
	listen := flag.String("http", ":8080", "listen `address` of the HTTP API")
	flag.Parse()
	config.CommitDelay, config.Logger = ledger.CommitDelay, slog.Default()
	if err := run(*config, *path, *listen); err != nil {
		log.Fatal(err)
	}
}

func run(config replicated.Config, path, listen string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	clients, err := net.Listen("tcp", listen)
	if err != nil {
		return err
	}
	l, err := ledger.Open(path)
	if err != nil {
		return err
	}
	node, err := replicated.Start(ctx, l, config)
	if err == nil {
		go func() { log.Fatal(http.Serve(clients, ledger.Handler(node, l))) }()
		err = node.Wait(ctx)
	}
	return errors.Join(err, l.Close())
}

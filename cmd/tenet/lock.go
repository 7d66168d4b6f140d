package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	services "github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

// defaultLockServer is the address of a single-node cluster.
const defaultLockServer = "127.0.0.1:7400"

func newLock() *cobra.Command {
	command := &cobra.Command{
		Use:   "lock",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Run a lock server, run a command under a lock, or show who holds one",
	}
	command.AddCommand(newLockServe(), newLockRun(), newLockWho())
	return command
}

func newLockServe() *cobra.Command {
	command := &cobra.Command{
		Use:   "serve --dir DIR",
		Short: "Run a lock server",
		Long: `Serve runs a node of the lock service. Peers, clients and tenet node all use one port. Without
--peers or --name, it runs a single-node cluster at ` + defaultLockServer + `.

With --name, --seeds and --founders, servers found, join and leave the cluster by themselves.
See docs/operate/names.md.`,
		Example: `  tenet lock serve --dir data
  tenet lock serve --id 1 --dir data/1 --peers 1=10.0.0.1:7400,2=10.0.0.2:7400,3=10.0.0.3:7400 \
    --ca certs/ca.pem --cert certs/node-1.pem --key certs/node-1.key`,
		Args: cobra.NoArgs,
	}
	shared := flag.NewFlagSet("", flag.ContinueOnError)
	node := replicated.Flags(shared)
	node.Naming.Flags(shared)
	flags := command.Flags()
	flags.AddGoFlagSet(shared)
	flags.DurationVar(&node.ElectionTimeout, "election-timeout", time.Second, "how long to wait for the leader before starting an election")
	flags.UintVar(&node.Priority, "priority", 0, "take over from a leader whose priority is below this `number`")
	var locks client.Config
	flags.DurationVar(&locks.LongestTTL, "longest-ttl", 0, "allow clients a TTL of this long, and at least 1m; wait that long in an init and after a restore, and on loopback for an empty --dir if it is set")
	web := flags.String("http", "", "serve /live, /ready, /problems, /status and /metrics at this `address`, without authentication")
	command.RunE = func(command *cobra.Command, _ []string) error {
		if node.Dir == "" {
			return errors.New("--dir is not set, expected this server's data directory")
		}
		if flags.Changed("name") && node.Naming.Name == "" { // an unset shell variable must not start a separate cluster
			return errors.New("--name is empty, expected this server's name")
		}
		if _, err := client.New(nil, locks); err != nil {
			return fmt.Errorf("--longest-ttl: %w", err)
		}
		if len(node.Peers) == 0 && !roster.Naming(node.Naming).Set() {
			node.ID = cmp.Or(node.ID, 1)
			node.Peers = replicated.Peers{node.ID: cmp.Or(node.Listen, defaultLockServer)}
		}
		node.Logger = slog.New(slog.NewTextHandler(command.ErrOrStderr(), nil))
		return serveLocks(command.Context(), *node, locks, *web)
	}
	return command
}

func serveLocks(ctx context.Context, node services.Config, locks client.Config, web string) (err error) {
	var listener net.Listener
	if web != "" { // before the first start stores the members
		if listener, err = net.Listen("tcp", web); err != nil {
			return fmt.Errorf("--http: %w", err)
		}
		defer listener.Close()
	}
	service, err := services.StartLocks(ctx, node, locks)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil // a signal during the wait of --longest-ttl is an ordinary stop
	}
	if err != nil {
		return err
	}
	if listener != nil {
		server := &http.Server{Handler: monitor.Handler(service.Node()), ReadHeaderTimeout: 10 * time.Second}
		go server.Serve(listener) //nolint:errcheck // it ends with the listener
	}
	return services.Wait(ctx, service)
}

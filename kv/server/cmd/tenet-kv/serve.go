package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

func newServe() *cobra.Command {
	command := &cobra.Command{
		Use:   "serve --dir DIR",
		Short: "Run a server",
		Long: `Run a server. Without --peers or --name it runs a single-node cluster, with the
client port at 127.0.0.1:2379 and the peer port at 127.0.0.1:2380.

With --name, --seeds and --founders, servers found, join and leave the cluster
by themselves. See docs/operate/names.md.

--listen, --cert, --key and --ca configure the peer port, which
gives access to all keys. The --client-* flags configure the client port, which
serves etcd's API. Beyond loopback, each port needs its certificate, or --insecure.`,
		Example: `  tenet kv serve --id 1 --dir data/1 \
    --peers     1=127.0.0.1:7001,2=127.0.0.1:7002,3=127.0.0.1:7003 \
    --endpoints 1=127.0.0.1:2371,2=127.0.0.1:2372,3=127.0.0.1:2373`,
		Args: cobra.NoArgs,
	}
	var c server.Config
	shared := flag.NewFlagSet("", flag.ContinueOnError)
	node := replicated.Flags(shared)
	node.Naming.Flags(shared)
	shared.Var(&c.Endpoints, "endpoints", "client addresses of all servers: `1=host:port,2=host:port,...`")
	f := command.Flags()
	f.StringVar(&c.Listen, "client-listen", "", "`address` to listen on for clients (default: this server's entry in --endpoints, or 127.0.0.1:2379)")
	listVar(f, &c.ClientURLs, "advertise-client-urls", nil, "this server's client `URLs` in the member list (default: its client address)")
	f.StringVar(&c.TLS.Cert, "client-cert", "", "enable TLS on the client port with this server certificate `file`")
	f.StringVar(&c.TLS.Key, "client-key", "", "private key `file` for --client-cert")
	f.StringVar(&c.TLS.CA, "client-ca", "", "require client certificates issued by a CA in this `file`")
	permissions := f.String("permissions", "", "permissions `file`, with lines of the form: USER read|write PREFIX")
	total := f.Uint32("memory", 0, "set the store's size limit on all servers, in `MiB` (1024 in a new store)")
	history := f.Uint32("history", 0, "set the part of --memory that old revisions may use, in `MiB` (128 in a new store)")
	setMemory := memoryFlags(f, &c)
	f.IntVar(&c.MaxRequest, "max-request-bytes", 3<<19, "maximum request `size`")
	f.IntVar(&c.MaxOps, "max-txn-ops", 128, "maximum `number` of operations in a transaction")
	f.DurationVar(&c.Progress, "watch-progress", 10*time.Minute, "interval between progress notifications to idle watchers that request them")
	f.DurationVar(&node.ElectionTimeout, "election-timeout", time.Second, "how long to wait for the leader before starting an election")
	f.UintVar(&node.Priority, "priority", 0, "take over from a leader whose priority is below this `number`")
	web := f.String("http", "", "serve /live, /ready, /problems, /status and /metrics at this `address`, without authentication")
	f.AddGoFlagSet(shared)
	command.RunE = func(command *cobra.Command, _ []string) (err error) {
		if node.Dir == "" {
			return errors.New("--dir is not set, expected this server's data directory")
		}
		if f.Changed("client-ca") && c.TLS.CA == "" { // an unset shell variable must not disable authentication
			return errors.New("--client-ca is empty, expected a file")
		}
		if f.Changed("name") && node.Naming.Name == "" { // nor start a separate cluster
			return errors.New("--name is empty, expected this server's name")
		}
		if f.Changed("permissions") {
			if c.Permissions, err = loadPermissions(command, *permissions); err != nil {
				return err
			}
		}
		if len(node.Peers) == 0 && !roster.Naming(node.Naming).Set() {
			node.ID = cmp.Or(node.ID, 1)
			node.Peers = replicated.Peers{node.ID: cmp.Or(node.Listen, "127.0.0.1:2380")}
			if len(c.Endpoints) == 0 {
				c.Listen = cmp.Or(c.Listen, server.DefaultEndpoint)
			}
		}
		node.Logger = slog.New(slog.NewTextHandler(command.ErrOrStderr(), nil))
		setMemory()
		c.Node, c.Memory = *node, kv.Limits{Total: uint64(*total) << 20, History: uint64(*history) << 20}
		return serve(command, c, *web)
	}
	return command
}

// memoryFlags registers the flags that size a server's memory. After they are
// parsed, set stores them in c.
func memoryFlags(f *pflag.FlagSet, c *server.Config) (set func()) {
	f.BoolVar(&c.InMemory, "in-memory", false, "keep the whole store in memory, instead of in a database in the data directory")
	cache := f.Uint32("cache", server.DefaultCache>>20, "size of the database's block cache, in `MiB`; the default is at most a quarter of the cgroup's memory limit")
	clientMemory := f.Uint16("client-memory", server.DefaultClientMemory>>20, "limit the memory of responses and watchers, in `MiB`; unless it is below the default, watchers and one response at a time may exceed it")
	return func() {
		if f.Changed("cache") { // the default shrinks to fit a cgroup
			c.Cache = int64(*cache) << 20
		}
		if f.Changed("client-memory") { // the default grows with --max-request-bytes
			c.ClientMemory = int(*clientMemory) << 20
		}
	}
}

func loadPermissions(command *cobra.Command, file string) (*server.Permissions, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("--permissions: %w", err)
	}
	p, err := server.ParsePermissions(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	for _, warning := range p.Warnings() {
		command.PrintErrf("warning: %s: %s\n", file, warning)
	}
	return p, nil
}

func serve(command *cobra.Command, c server.Config, web string) (err error) {
	defer runtime.KeepAlive(make([]byte, ballast))
	stopPacing := paceCollector()
	defer stopPacing()
	limitMemory(&c, memlimit.FromCgroup)
	ctx := command.Context()
	var routes monitorRoutes
	if web != "" { // before the first start stores the members
		l, err := net.Listen("tcp", web)
		if err != nil {
			return fmt.Errorf("--http: %w", err)
		}
		defer l.Close()
		go serveMonitor(l, &routes)
	}
	s, err := server.Start(ctx, c)
	if err != nil {
		return err
	}
	routes.started.Store(new(monitor.Handler(s.Monitored())))
	if s.Ready(ctx) == nil {
		node, _ := s.Node().Status() // the ID is always set
		fmt.Fprintf(command.OutOrStdout(), "node %d serves clients at %s\n", node.ID, s.Addr())
		if _, err := daemon.SdNotify(false, daemon.SdNotifyReady); err != nil { // etcd's units have Type=notify
			c.Node.Logger.Warn("cannot notify systemd", "error", err)
		}
		// Reading the log has left garbage, whose memory Go would return only slowly.
		debug.FreeOSMemory()
	}
	return s.Wait(ctx)
}

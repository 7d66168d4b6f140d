// Command kv measures three servers of Tenet beside three of etcd, and prints a
// table. Its tests hold the server against etcd. See README.md.
//
// The rows run on a fresh, an aged and a large store. The store is aged by 200,000
// overwrites, 100,000 keys that are put and deleted, and a compaction. Those rows
// begin while both systems may still be removing that history.
//
// These flags select other measurements:
//
//	-size 0.3 -value 50000 -stores pebble -ranges   ten concurrent ranges without a limit
//	-fill 1000                                      the longest pause while 1 GB is put
//	-system Tenet -soak 30m                         the RSS over time, under constant load
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"
)

var (
	duration    = flag.Duration("time", 5*time.Second, "how long each run of a load takes")
	runs        = flag.Uint("runs", 5, "how often each load runs")
	connections = flag.Uint("connections", 6, "how many connections the clients share")
	keyCount    = flag.Int("keys", 100_000, "how many keys the store has, a multiple of 200")
	kills       = flag.Uint("kills", 3, "how often the leader is killed")
	serve       = flag.String("serve", "", "further `flags` for Tenet's servers, such as --log=multipaxos or --leases")
	only        = flag.String("only", "", "run only the rows that match this `regexp`, such as \"fresh put\"")
	own         = flag.Bool("own-client", false, "send Tenet's puts, gets and watches through kv/client instead of etcd's client")
	named       = flag.String("system", "", "run only the system with this `name`: etcd or Tenet")
	programs    = flag.String("programs", "", "do not build the servers, but run \"server\" (etcd) and \"tenet-kv\" from this absolute `directory`")
	fill        = flag.Uint("fill", 0, "instead of the loads, put this many `MB` of new keys, and print the longest pause")
	verbose     = flag.Bool("verbose", false, "print the logs of the clusters' servers, and each failover")
)

// The programs, as go build names them.
const etcd, tenet = "server", "tenet-kv"

// system is a kind of server with a kind of client.
type system struct {
	name, program string
	dial          func(ctx context.Context, c *cluster, node int) (connection, error)
	cluster       *cluster
}

func main() {
	flag.Parse()
	debug.SetGCPercent(800) // clients take less of the machine from the servers
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context) (err error) {
	if *keyCount <= 0 || *keyCount%200 != 0 {
		return fmt.Errorf("-keys is %d, expected a positive multiple of 200", *keyCount)
	}
	if *runs == 0 {
		return errors.New("-runs is 0, expected at least 1")
	}
	if err := checkSoak(); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "bench-kv")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if *programs == "" {
		if err := build(ctx, dir); err != nil {
			return err
		}
	}
	if *size > 0 {
		return compareSizes(ctx, dir)
	}
	systems := []*system{{"etcd", etcd, dialTheirs, nil}, {"Tenet", tenet, dialTheirs, nil}}
	if *own {
		systems[1].dial = dialOurs
	}
	systems = slices.DeleteFunc(systems, func(s *system) bool { return !strings.Contains(s.name, *named) })
	if len(systems) == 0 {
		return fmt.Errorf("-system is %q, expected etcd or Tenet", *named)
	}
	var started []*cluster
	defer func() {
		for _, c := range started {
			c.close()
		}
	}()
	for _, s := range systems {
		if s.cluster, err = start(ctx, s, dir); err != nil {
			return err
		}
		started = append(started, s.cluster)
	}
	if *fill > 0 {
		return compareFills(ctx, systems, *fill)
	}
	if *soak > 0 {
		return compareSoaks(ctx, systems)
	}
	if err := compareLoads(ctx, systems); err != nil || *kills == 0 {
		return err
	}
	return compareFailovers(ctx, systems)
}

// build builds both servers into dir. Their releases have no cgo, with which Pebble
// would take its memory from malloc instead of Go's heap.
func build(ctx context.Context, dir string) error {
	fmt.Fprintln(os.Stderr, "building the servers")
	command := exec.CommandContext(ctx, "go", "build", "-o", dir, "go.etcd.io/etcd/server/v3", "github.com/tenet-go/tenet/kv/server/cmd/tenet-kv")
	command.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("go build, which must run in bench/kv: %w\n%s", err, out)
	}
	return nil
}

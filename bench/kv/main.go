// Command kv measures three servers of Tenet beside three of etcd, and prints a
// table. Its tests hold the server against etcd. See README.md.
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

	"github.com/tenet-go/tenet/bench/internal/drive"
)

var (
	duration    = flag.Duration("time", 1500*time.Millisecond, "how long each load runs")
	connections = flag.Uint("connections", 4, "how many connections the clients share")
	kills       = flag.Uint("kills", 3, "how often the leader is killed")
	serve       = flag.String("serve", "", "further `flags` for Tenet's servers, such as --log=multipaxos or --leases")
	only        = flag.String("only", "", "run only the loads with this `text` in their name")
	named       = flag.String("system", "", "run only the systems with this `text` in their name; ratios are to the first one")
	programs    = flag.String("programs", "", "do not build the servers, but run \"server\" (etcd) and \"tenet-kv\" from this absolute `directory`")
	fill        = flag.Uint("fill", 0, "instead of the loads, put this many `MB` of new keys, and print the longest pause")
)

// The programs, as go build names them.
const etcd, tenet = "server", "tenet-kv"

// system is a kind of server with a kind of client.
type system struct {
	name, program string
	dial          func(ctx context.Context, c *cluster, node int) (connection, error)
	cluster       *cluster
}

var loads = []struct {
	name string
	run  load
}{
	{"put, 1 client", repeat(1, put)}, {"put, 16 clients", repeat(16, put)}, {"put, 256 clients", repeat(256, put)},
	{"get, 1 client", repeat(1, get)}, {"get, 16 clients", repeat(16, get)}, {"get, 256 clients", repeat(256, get)},
	{"events to 1,000 watchers", fanOut},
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
	dir, err := os.MkdirTemp("", "bench-kv")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if *programs == "" {
		fmt.Fprintln(os.Stderr, "building the servers")
		if out, err := exec.CommandContext(ctx, "go", "build", "-o", dir, "go.etcd.io/etcd/server/v3", "github.com/tenet-go/tenet/kv/server/cmd/tenet-kv").CombinedOutput(); err != nil {
			return fmt.Errorf("go build, which must run in bench/kv: %w\n%s", err, out)
		}
	}
	if *size > 0 {
		return compareSizes(ctx, dir)
	}
	systems := []*system{{"etcd", etcd, dialTheirs, nil}, {"Tenet, etcd's client", tenet, dialTheirs, nil}, {"Tenet, own client", tenet, dialOurs, nil}}
	systems = slices.DeleteFunc(systems, func(s *system) bool { return !strings.Contains(s.name, *named) })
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
		return compareFills(ctx, systems[:min(2, len(systems))], *fill)
	}
	if err := compareLoads(ctx, systems); err != nil || *kills == 0 {
		return err
	}
	return compareRecovery(ctx, systems)
}

func compareLoads(ctx context.Context, systems []*system) error {
	fmt.Println("| load | system | per second | × etcd | p99, ms | × etcd | servers' CPU per op, µs | × etcd |\n|---|---|--:|--:|--:|--:|--:|--:|")
	for _, l := range loads {
		if !strings.Contains(l.name, *only) {
			continue
		}
		var base sample
		name := l.name
		for i, s := range systems {
			got, err := measure(ctx, s, l.run)
			if err != nil {
				return fmt.Errorf("%s: %s: %w", s.name, l.name, err)
			}
			if i == 0 {
				base = got
			}
			fmt.Printf("| %s | %s | %.0f | %.1f | %.2f | %.2f | %.1f | %.2f |\n", name, s.name, got.rate(), got.rate()/base.rate(),
				got.p99().Seconds()*1e3, got.p99().Seconds()/base.p99().Seconds(), got.cpuPerOp()*1e6, got.cpuPerOp()/base.cpuPerOp())
			name = ""
		}
	}
	return nil
}

// measure connects to the leader, puts all keys, and runs a load.
func measure(ctx context.Context, s *system, run load) (sample, error) {
	ctx, cancel := context.WithTimeout(ctx, *duration+2*time.Minute)
	defer cancel()
	leader, err := s.cluster.leader(ctx)
	if err != nil {
		return sample{}, err
	}
	var conns []connection
	for range max(*connections, 1) {
		conn, err := s.dial(ctx, s.cluster, leader)
		if err != nil {
			return sample{}, err
		}
		context.AfterFunc(ctx, func() { _ = conn.Close() })
		conns = append(conns, conn)
	}
	// A server on a slow machine sheds load if all keys are put at once.
	if err := drive.Share(fillClients, keyCount, func(_, i int) error { return put(ctx, conns[i%len(conns)], keyOf(i)) }); err != nil {
		return sample{}, err
	}
	before := s.cluster.cpu()
	got, err := run(ctx, conns)
	got.cpu = s.cluster.cpu() - before
	return got, err
}

func compareRecovery(ctx context.Context, systems []*system) error {
	fmt.Println("\n| system | from killing the leader to the next put, ms |\n|---|---|")
	for _, s := range systems {
		var all []int64
		for range *kills {
			took, err := recovery(ctx, s)
			if err != nil {
				return fmt.Errorf("%s: recovery: %w", s.name, err)
			}
			all = append(all, took.Milliseconds())
		}
		slices.Sort(all)
		fmt.Printf("| %s | %s |\n", s.name, strings.ReplaceAll(strings.Trim(fmt.Sprint(all), "[]"), " ", ", "))
	}
	return nil
}

//go:build unix

// Command processes measures three processes of package replicated that talk by
// TCP on loopback, and prints a Markdown table.
//
//	processes reads   # at the leader, with leases and without
//	processes idle    # what groups cost that have nothing to do
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/replicated"
)

var (
	groups  = flag.Int("groups", 10_000, "how many quiet groups each process has")
	seconds = flag.Int("seconds", 20, "for how long quiet groups are measured")
)

func main() {
	processtest.Main()
	flag.Parse()
	measure := map[string]func(context.Context) error{"reads": reads, "idle": idle}[flag.Arg(0)]
	if measure == nil || flag.NArg() != 1 || *groups < 1 || *seconds < 1 {
		log.Fatal("usage: processes [-groups N] [-seconds N] reads|idle")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := measure(ctx)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

// onCluster calls f when all groups have applied a command, and are quiet if they
// can be.
func onCluster(ctx context.Context, s setup, f func([]*processtest.Member) error) error {
	report, err := processtest.Run(ctx, processtest.Options{Program: program, Nodes: 3}, func(ctx context.Context, c *processtest.Cluster) error {
		// The nodes talk directly: the proxies of processtest would make messages
		// more expensive than they are.
		s.Peers = replicated.Peers{}
		addresses, err := loopback.Addresses(len(c.Members))
		if err != nil {
			return err
		}
		for i, m := range c.Members {
			s.Peers[m.ID] = addresses[i]
		}
		text, err := json.Marshal(s)
		if err := errors.Join(err, os.WriteFile(filepath.Join(c.Dir, setupFile), text, 0o600)); err != nil {
			return err
		}
		c.Start(ctx)
		for _, m := range c.Members {
			if err := await(ctx, m, "ready"); err != nil {
				return err
			}
		}
		return f(c.Members)
	})
	if report.Violation != "" {
		return fmt.Errorf("%s; see %s", report.Violation, report.Evidence)
	}
	return err
}

// await repeats a request until it succeeds.
func await(ctx context.Context, m *processtest.Member, request string) error {
	return processtest.Await(ctx, 10*time.Minute, func(ctx context.Context) error {
		_, err := m.Ask(ctx, request)
		if err != nil {
			log.Printf("node %d: %s", m.ID, strings.TrimPrefix(err.Error(), processtest.ErrUnknown.Error()+": "))
			processtest.Sleep(ctx, 2*time.Second)
		}
		return err
	})
}

// usage is what the processes have used in some time.
type usage struct {
	seconds  float64
	messages float64 // of all
	cpu      float64 // seconds of the busiest
	heap     float64 // bytes of heap and stacks of the largest
}

func during(ctx context.Context, members []*processtest.Member, f func() error) (u usage, err error) {
	read := func(m *processtest.Member) (r usage) {
		answer, failed := m.Ask(ctx, "usage")
		_, wrong := fmt.Sscan(answer, &r.messages, &r.cpu, &r.heap)
		err = errors.Join(err, failed, wrong)
		return r
	}
	var before []usage
	for _, m := range members {
		before = append(before, read(m))
	}
	begin := time.Now()
	err = errors.Join(err, f())
	u.seconds = time.Since(begin).Seconds()
	for i, m := range members {
		after := read(m)
		u.messages += after.messages - before[i].messages
		u.cpu, u.heap = max(u.cpu, after.cpu-before[i].cpu), max(u.heap, after.heap)
	}
	return u, err
}

func reads(ctx context.Context) error {
	fmt.Println("| log | clients | ReadIndex: reads/s | messages/s | lease: reads/s | messages/s | lease / ReadIndex |\n|---|---|---|---|---|---|---|")
	loads := []int{0, 1, 16, 256}
	for _, name := range []string{"raft", "multipaxos"} {
		var rates, messages [2][]float64
		for i, leases := range []bool{false, true} {
			if err := onCluster(ctx, setup{Log: name, Leases: leases, Groups: 1}, func(members []*processtest.Member) error {
				if err := await(ctx, members[0], "lead"); err != nil {
					return err
				}
				for _, clients := range loads {
					var count float64
					u, err := during(ctx, members, func() error {
						answer, err := members[0].Ask(ctx, fmt.Sprint("read ", clients))
						_, wrong := fmt.Sscan(answer, &count)
						return errors.Join(err, wrong)
					})
					if err != nil {
						return err
					}
					rates[i], messages[i] = append(rates[i], count/u.seconds), append(messages[i], u.messages/u.seconds)
				}
				return nil
			}); err != nil {
				return err
			}
		}
		for i, clients := range loads {
			ratio := ""
			if clients > 0 {
				ratio = fmt.Sprintf("%.1f", rates[1][i]/rates[0][i])
			}
			fmt.Printf("| %s | %d | %.0f | %.0f | %.0f | %.0f | %s |\n", name, clients, rates[0][i], messages[0][i], rates[1][i], messages[1][i], ratio)
		}
	}
	return nil
}

func idle(ctx context.Context) error {
	fmt.Println("| groups | quiet | seconds | messages/s | % of a core, busiest process | MB of heap and stacks |\n|---|---|---|---|---|---|")
	for _, s := range []setup{{Log: "raft", Groups: max(*groups/10, 1)}, {Log: "raft", Groups: *groups, Quiet: true}} {
		d := 3 * time.Second
		if s.Quiet {
			d = time.Duration(*seconds) * time.Second
		}
		if err := onCluster(ctx, s, func(members []*processtest.Member) error {
			u, err := during(ctx, members, func() error {
				processtest.Sleep(ctx, d)
				return ctx.Err()
			})
			if err == nil {
				fmt.Printf("| %d | %v | %.0f | %.0f | %.2f | %.0f |\n", s.Groups, s.Quiet, u.seconds, u.messages/u.seconds, 100*u.cpu/u.seconds, u.heap/1e6)
			}
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// Command named measures counters by name beside Redis, for Tenet's own
// benchmarks. It needs Linux and redis-server. See ../README.md.
package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/loopback"
)

var (
	count   = flag.Int("counters", 1_000_000, "the number of counters")
	period  = flag.Duration("period", 3*time.Second, "how long each rate is measured")
	asChild = flag.Int("node", 0, "run this node; for the benchmark's own use")
)

// system is three servers, and a fourth that joins. They are numbered from 0.
type system interface {
	start(i int) (*server, error)
	// fill creates the counters at server 0.
	fill() error
	// admit makes server 3 a member.
	admit() error
	size(i int) (int, error)
	// caller returns a function that increments a counter at server 0.
	caller(replicated bool) (func(name string) error, error)
}

func name(i int) string { return fmt.Sprintf("views/page/%09d", i) }

func main() {
	flag.Parse()
	run := compare
	if *asChild != 0 {
		run = runNode
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func compare() error {
	dir, err := os.MkdirTemp("", "counters")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // it is temporary
	addresses, err := loopback.Addresses(8)
	if err != nil {
		return err
	}
	ours, theirs := &trial{system: &nodes{dir: dir, addresses: addresses[:4]}}, &trial{system: &redis{dir, addresses[4:]}}
	if err := errors.Join(ours.run(), theirs.run()); err != nil {
		return err
	}
	fmt.Printf("| %d counters | Tenet | Redis |\n|---|---|---|\n", *count)
	for i, r := range ours.rows {
		fmt.Printf("| %s | %s | %s |\n", r.title, r.figure, theirs.rows[i].figure)
	}
	return nil
}

type row struct{ title, figure string }

// trial measures one system.
type trial struct {
	system
	servers [4]*server
	rows    []row
}

func (t *trial) report(title, format string, args ...any) {
	t.rows = append(t.rows, row{title, fmt.Sprintf(format, args...)})
}

func (t *trial) run() error {
	defer func() {
		for _, s := range t.servers {
			s.kill()
		}
	}()
	for _, step := range []func() error{t.load, t.idle, t.rates, t.join, t.restart} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// await waits until a server has so many counters.
func (t *trial) await(i, want int) error {
	for begun := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		size, err := t.size(i)
		if err == nil && size == want {
			return nil
		}
		if time.Since(begun) > 2*time.Minute {
			return errors.Join(fmt.Errorf("server %d has %d counters, expected %d", i, size, want), err)
		}
	}
}

func (t *trial) launch(i int) (err error) {
	t.servers[i], err = t.start(i)
	return err
}

func (t *trial) load() error {
	if err := errors.Join(t.launch(0), t.launch(1), t.launch(2)); err != nil {
		return err
	}
	if err := errors.Join(t.await(0, 0), t.fill()); err != nil {
		return err
	}
	return errors.Join(t.await(1, *count), t.await(2, *count))
}

func (t *trial) idle() error {
	time.Sleep(*period)
	s := t.servers[0]
	written, cpu := s.figure("io", "wchar:"), s.cpu()
	time.Sleep(*period)
	t.report("resident memory, MiB", "%.0f", s.figure("status", "VmRSS:")/1024)
	t.report("idle: bytes written a second", "%.0f", (s.figure("io", "wchar:")-written)/period.Seconds())
	t.report("idle: % of a core", "%.2f", 100*(s.cpu()-cpu)/period.Seconds())
	return nil
}

func (t *trial) rates() error {
	return errors.Join(t.rate("increments a second", false), t.rate("replicated increments a second", true))
}

func (t *trial) rate(title string, replicated bool) error {
	var calls atomic.Int64
	cpu := func() float64 { return t.servers[0].cpu() + t.servers[1].cpu() + t.servers[2].cpu() }
	begun, before := time.Now(), cpu()
	err := together(64, func() error {
		increment, err := t.caller(replicated)
		for err == nil && time.Since(begun) < *period {
			err = increment(name(int(calls.Add(1)) * 7919 % *count))
		}
		return err
	})
	t.report(title+" (CPU µs for each, at all servers)", "%.0f (%.0f)", float64(calls.Load())/time.Since(begun).Seconds(), 1e6*(cpu()-before)/float64(calls.Load()))
	return err
}

func (t *trial) join() error {
	begun := time.Now()
	if err := t.launch(3); err != nil {
		return err
	}
	if err := t.admit(); err != nil {
		return err
	}
	err := t.await(3, *count)
	t.report("a fourth server joins, s", "%.1f", time.Since(begun).Seconds())
	t.report("peak memory of the first and the fourth, MiB", "%.0f, %.0f", t.servers[0].peak(), t.servers[3].peak())
	return err
}

func (t *trial) restart() error {
	t.servers[0].kill()
	begun := time.Now()
	if err := t.launch(0); err != nil {
		return err
	}
	err := t.await(0, *count)
	t.report("restart after kill -9, s (peak MiB)", "%.1f (%.0f)", time.Since(begun).Seconds(), t.servers[0].peak())
	return err
}

func together(n int, f func() error) error {
	var running sync.WaitGroup
	failures := make([]error, n)
	for i := range n {
		running.Go(func() { failures[i] = f() })
	}
	running.Wait()
	return cmp.Or(failures...)
}

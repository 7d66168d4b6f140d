// Command store measures the ring, the three consistencies, transactions over
// two shards and the placement of shards, and prints tables. With the build tag
// "peers" it measures etcd and TiKV's client too. See README.md.
//
// The arguments select tables:
//
//   - ring compares how evenly keys are placed, and how many of them move.
//   - keys measures puts and gets of 10,000 keys with 256-byte values, at each
//     level, from 1, 16 and 256 clients on 3 and 9 nodes. A causal round ends only
//     when all puts are visible on all nodes. Much of the time of a causal get is
//     measurement overhead.
//   - idle measures a node's traffic without calls.
//   - txn transfers between two accounts, on one shard and on two, with and without
//     contention. A final audit checks that each transaction took effect once.
//   - reads times a transaction that reads 100, 1,000 or 10,000 keys of two shards,
//     one by one.
//   - growth puts random strong keys on 3 and 9 processes, with a replication factor
//     of 3 and without one. At a fixed rate, its latencies leave out the time for
//     which a put waited for an earlier one.
//   - handoff prints the longest put of one client while a shard of 32 MiB moves to
//     three other nodes, and while it splits.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"runtime/pprof"
	"slices"
	"strings"
	"syscall"
	"time"
)

// bench has the settings of a run.
type bench struct {
	out io.Writer
	// dir is the folder below which clusters keep their data.
	dir string
	// Each figure is the median of turns, which each take so long.
	turns int
	turn  time.Duration
	// only is part of the names of the systems that are measured.
	only string
	// profile is the file of the CPU profile, or "".
	profile string
}

type part struct {
	name string
	run  func(*bench, context.Context) error
}

var parts = []part{
	{"ring", (*bench).ring}, {"keys", (*bench).keys}, {"idle", (*bench).idle}, {"txn", (*bench).transactions},
	{"reads", (*bench).reads}, {"growth", (*bench).growth}, {"handoff", (*bench).handoffs},
}

func main() {
	slog.SetLogLoggerLevel(slog.LevelError) // nodes warn about peers that start later or stop earlier
	runIfNode()
	b := &bench{out: os.Stdout}
	flag.IntVar(&b.turns, "turns", 3, "of how many turns a figure is the median")
	flag.DurationVar(&b.turn, "turn", 500*time.Millisecond, "how long a turn takes")
	flag.StringVar(&b.only, "only", "", "measure only the systems with this `text` in their name, such as \"etcd\" or \"causal 9\"")
	flag.StringVar(&b.profile, "cpuprofile", "", "write a CPU profile to this `file`, and those of node processes to file.ID")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: run.sh [flags] [ring] [keys] [idle] [txn] [reads] [growth] [handoff]")
		flag.PrintDefaults()
	}
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := profiled(b.profile, func() error { return b.run(ctx, flag.Args()) })
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run runs the parts with these names, or all if there are none.
func (b *bench) run(ctx context.Context, names []string) (err error) {
	if b.turns < 1 || b.turn <= 0 {
		return fmt.Errorf("%d turns of %v: expected at least one turn that takes time", b.turns, b.turn)
	}
	for _, name := range names {
		if !slices.ContainsFunc(parts, func(p part) bool { return p.name == name }) {
			return fmt.Errorf("no part is called %q: expected ring, keys, idle, txn, reads, growth or handoff, after all flags", name)
		}
	}
	if b.dir, err = os.MkdirTemp("", "bench-store"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(b.dir)) }()
	for _, p := range parts {
		if len(names) > 0 && !slices.Contains(names, p.name) {
			continue
		}
		if err := p.run(b, ctx); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		fmt.Fprintln(b.out)
	}
	return nil
}

func (b *bench) wants(system string) bool { return strings.Contains(system, b.only) }

func profiled(name string, f func() error) error {
	if name == "" {
		return f()
	}
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	if err = pprof.StartCPUProfile(file); err == nil {
		err = f()
		pprof.StopCPUProfile()
	}
	return errors.Join(err, file.Close())
}

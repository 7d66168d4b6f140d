// Command bft is a benchmark, for Tenet's own tests: it compares four nodes of
// package bft/group with three of package replicated, and with the limit that
// signatures set. README.md has the method.
package main

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/bench/internal/tenetcluster"
	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/internal/loopback"
)

var (
	duration = flag.Duration("time", 2*time.Second, "length of one measurement")
	rounds   = flag.Int("rounds", 3, "measurements of each row, of which the median is printed")
	loads    = []int{1, 16, 256}
)

// counter counts its commands, and returns the count.
type counter struct{ count int64 }

func (c *counter) Apply(uint64, string) string { c.count++; return strconv.FormatInt(c.count, 10) }
func (c *counter) Snapshot() io.WriterTo       { return strings.NewReader(fmt.Sprint(c.count)) }
func (c *counter) Restore(r io.Reader) error   { _, err := fmt.Fscan(r, &c.count); return err }

// system is a row of the table, for each load.
type system struct {
	name string
	do   func(ctx context.Context, client int) (string, error)
	// batches returns the fewest signed batches that carry one command of each
	// client. It is nil for Raft.
	batches func(clients int) int
}

type sample struct {
	rate     float64       // commands per second
	p50, cpu time.Duration // of one command
}

const command = "a 16-byte string"

func main() {
	flag.Parse()
	if *rounds < 1 || *duration <= 0 {
		log.Fatal("-rounds and -time must be positive")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	dir, err := os.MkdirTemp("", "tenet-bench-bft")
	if err == nil {
		err = errors.Join(run(ctx, dir), os.RemoveAll(dir))
	}
	if stop(); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, dir string) error {
	sign, verify := signatureCosts()
	raft, err := tenetcluster.Start(ctx, filepath.Join(dir, "raft"), loopback.Addresses, func() *counter { return &counter{} })
	if err != nil {
		return err
	}
	defer raft.Close() //nolint:errcheck // a failure would have stopped the clients
	addresses, err := loopback.Addresses(4)
	if err != nil {
		return err
	}
	members := grouptest.Members(addresses, slices.Max(loads))
	for id := 1; id <= 4; id++ {
		node, err := group.Start(&counter{}, group.Config{Members: members, Key: grouptest.Key("node", id), Dir: filepath.Join(dir, fmt.Sprint("bft", id))})
		if err != nil {
			return err
		}
		defer node.Shutdown(ctx) //nolint:errcheck,gocritic // it runs until the end, and a failure would have stopped the clients
	}
	clients := make([]*group.Client, len(members.Clients))
	for i := range clients {
		if clients[i], err = group.NewClient(group.ClientConfig{Members: members, Key: grouptest.Key("client", i+1)}); err != nil {
			return err
		}
		defer clients[i].Close() //nolint:errcheck,gocritic // it is used until the end, and Close never fails
	}
	return compare(ctx, sign, verify, []system{
		{"Raft", func(ctx context.Context, _ int) (string, error) { return raft.Leader.Do(ctx, command) }, nil},
		{"BFT, one shared key", func(ctx context.Context, _ int) (string, error) { return clients[0].Do(ctx, command) }, func(int) int { return 1 }},
		{"BFT, a key per client", func(ctx context.Context, i int) (string, error) { return clients[i].Do(ctx, command) }, func(n int) int { return n }},
	})
}

func compare(ctx context.Context, sign, verify time.Duration, systems []system) error {
	cores := runtime.GOMAXPROCS(0)
	fmt.Printf("%d cores; ed25519 takes %v to sign and %v to verify\n\n", cores, sign, verify)
	fmt.Println("| clients | system | commands/s | of Raft | p50 ms | CPU µs/command | signature limit, commands/s |\n|--:|---|--:|--:|--:|--:|--:|")
	for _, clients := range loads {
		samples := make([][]sample, len(systems))
		for range *rounds {
			for i, s := range systems {
				m, err := measure(ctx, s, clients)
				if err != nil {
					return fmt.Errorf("%s, %d clients: %w", s.name, clients, err)
				}
				samples[i] = append(samples[i], m)
			}
		}
		for i, s := range systems {
			slices.SortFunc(samples[i], func(a, b sample) int { return cmp.Compare(a.rate, b.rate) })
			m, limit := samples[i][*rounds/2], ""
			if s.batches != nil {
				perBlock, perBatch := 4*(2*sign+4*verify), sign+4*verify
				limit = fmt.Sprintf("%.0f", float64(cores*clients)/(perBlock+time.Duration(s.batches(clients))*perBatch).Seconds())
			}
			fmt.Printf("| %d | %s | %.0f | %.2f | %.2f | %.1f | %s |\n",
				clients, s.name, m.rate, m.rate/samples[0][*rounds/2].rate, m.p50.Seconds()*1e3, m.cpu.Seconds()*1e6, limit)
		}
	}
	return nil
}

// measure runs clients with one call in flight each, and checks that the counter
// has grown by the number of calls.
func measure(ctx context.Context, s system, clients int) (sample, error) {
	ctx, cancel := context.WithTimeout(ctx, *duration+time.Minute)
	defer cancel()
	warmUp := func(ctx context.Context, i int) error { _, err := s.do(ctx, i); return err }
	if err := drive.Together(ctx, clients, warmUp); err != nil {
		return sample{}, err
	}
	first, err := s.do(ctx, 0)
	if err != nil {
		return sample{}, err
	}
	var over atomic.Bool
	latencies, cpu, begun := make([][]time.Duration, clients), drive.CPU(), time.Now()
	defer time.AfterFunc(*duration, func() { over.Store(true) }).Stop()
	err = drive.Together(ctx, clients, func(ctx context.Context, i int) (err error) {
		for more := true; more; more = err == nil && !over.Load() {
			called := time.Now()
			_, err = s.do(ctx, i)
			latencies[i] = append(latencies[i], time.Since(called))
		}
		return err
	})
	elapsed, cpu, all := time.Since(begun), drive.CPU()-cpu, slices.Concat(latencies...)
	if err != nil {
		return sample{}, err
	}
	last, err := s.do(ctx, 0)
	if before, _ := strconv.Atoi(first); err == nil && last != strconv.Itoa(before+len(all)+1) {
		err = fmt.Errorf("the counter went from %s to %s in %d calls", first, last, len(all)+1)
	}
	slices.Sort(all)
	return sample{float64(len(all)) / elapsed.Seconds(), all[len(all)/2], cpu / time.Duration(len(all))}, err
}

// signatureCosts returns the CPU time to sign and to verify a short message.
func signatureCosts() (sign, verify time.Duration) {
	const count = 4000
	key, message := grouptest.Key("node", 1), make([]byte, 128)
	cost := func(f func()) time.Duration {
		before := drive.CPU()
		for range count {
			f()
		}
		return (drive.CPU() - before) / count
	}
	public, signature := key.Public().(ed25519.PublicKey), ed25519.Sign(key, message)
	return cost(func() { ed25519.Sign(key, message) }), cost(func() { ed25519.Verify(public, message, signature) })
}

// Command bft is a benchmark, for Tenet's own tests: it compares four nodes of
// package bft/group with three of package replicated, and with the limit that
// signatures set. README.md has the method.
package main

import (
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
	"github.com/tenet-go/tenet/bench/internal/turns"
	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/internal/loopback"
)

var (
	duration = flag.Duration("time", 2*time.Second, "length of one measurement")
	rounds   = flag.Int("rounds", 3, "measurements of each row, of which the median is printed")
	loads    = flag.String("clients", "1,16,256", "the numbers of clients")
)

// mostClients bounds -clients.
const mostClients = 4096

// counter counts its commands, and returns the count.
type counter struct{ count int64 }

func (c *counter) Apply(uint64, string) string { c.count++; return strconv.FormatInt(c.count, 10) }
func (c *counter) Snapshot() io.WriterTo       { return strings.NewReader(fmt.Sprint(c.count)) }
func (c *counter) Restore(r io.Reader) error   { _, err := fmt.Fscan(r, &c.count); return err }

const (
	raftSystem = "Raft"
	sharedKey  = "BFT, one shared key"
	ownKeys    = "BFT, a key per client"
)

// job is a row of the table. A child process measures it.
type job struct {
	System  string
	Clients int
}

// call submits one command for a client, and returns the count.
type call func(ctx context.Context, client int) (string, error)

const command = "a 16-byte string"

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	var err error
	if j, isChild := turns.Job[job](); isChild {
		err = serve(ctx, j)
	} else {
		err = compare(ctx)
	}
	if stop(); err != nil {
		log.Fatal(err)
	}
}

func compare(ctx context.Context) error {
	if *rounds < 1 || *duration <= 0 {
		return errors.New("-rounds and -time must be positive")
	}
	counts, err := turns.Counts(*loads, mostClients)
	if err != nil {
		return fmt.Errorf("-clients %w", err)
	}
	sign, verify := signatureCosts()
	fmt.Printf("%d cores; ed25519 takes %v to sign and %v to verify\n\n", runtime.GOMAXPROCS(0), sign, verify)
	fmt.Printf("| clients | system | %s | signature limit |\n|--:|---|%s|--:|\n", turns.Headings, turns.Rule)
	for _, clients := range counts {
		jobs := []job{{raftSystem, clients}, {sharedKey, clients}, {ownKeys, clients}}
		all, err := turns.Alternate(ctx, turns.Plan{Rounds: *rounds, Length: *duration}, jobs)
		if err != nil {
			return fmt.Errorf("%d clients: %w", clients, err)
		}
		for i, j := range jobs {
			fmt.Printf("| %d | %s | %s | %s |\n", clients, j.System, all[i].Cells(all[0]), j.signatureLimit(sign, verify))
		}
	}
	return nil
}

// keys returns the number of client keys. It is also the fewest signed batches
// that carry one command of each client.
func (j job) keys() int {
	if j.System == sharedKey {
		return 1
	}
	return j.Clients
}

// signatureLimit returns the commands per second at which all cores would do
// nothing but sign and verify, if each block had one command of every client.
func (j job) signatureLimit(sign, verify time.Duration) string {
	if j.System == raftSystem {
		return ""
	}
	perBlock, perBatch := 4*(2*sign+4*verify), sign+4*verify
	cost := perBlock + time.Duration(j.keys())*perBatch
	return fmt.Sprintf("%.0f", float64(runtime.GOMAXPROCS(0)*j.Clients)/cost.Seconds())
}

// serve runs the nodes and the clients of a job, in a child process.
func serve(ctx context.Context, j job) error {
	dir, err := os.MkdirTemp("", "tenet-bench-bft")
	if err != nil {
		return err
	}
	if j.System == raftSystem {
		err = serveRaft(ctx, j, dir)
	} else {
		err = serveBFT(ctx, j, dir)
	}
	return errors.Join(err, os.RemoveAll(dir))
}

func serveRaft(ctx context.Context, j job, dir string) error {
	raft, err := tenetcluster.Start(ctx, dir, loopback.Addresses, func() *counter { return &counter{} })
	if err != nil {
		return err
	}
	defer raft.Close() //nolint:errcheck // a failure would have stopped the clients
	do := func(ctx context.Context, _ int) (string, error) { return raft.Leader.Do(ctx, command) }
	return turns.Serve(func(length time.Duration) (turns.Sample, error) { return measure(ctx, do, j.Clients, length) })
}

func serveBFT(ctx context.Context, j job, dir string) error {
	addresses, err := loopback.Addresses(4)
	if err != nil {
		return err
	}
	members := grouptest.Members(addresses, j.keys())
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
	do := func(ctx context.Context, i int) (string, error) { return clients[i%len(clients)].Do(ctx, command) }
	return turns.Serve(func(length time.Duration) (turns.Sample, error) { return measure(ctx, do, j.Clients, length) })
}

// measure runs clients with one call in flight each, and checks that the counter
// has grown by the number of calls.
func measure(ctx context.Context, do call, clients int, length time.Duration) (turns.Sample, error) {
	ctx, cancel := context.WithTimeout(ctx, length+time.Minute)
	defer cancel()
	warmUp := func(ctx context.Context, i int) error { _, err := do(ctx, i); return err }
	if err := drive.Together(ctx, clients, warmUp); err != nil {
		return turns.Sample{}, err
	}
	first, err := do(ctx, 0)
	if err != nil {
		return turns.Sample{}, err
	}
	calls := 0
	sample, err := turns.Measure(func() ([]time.Duration, error) {
		latencies, err := load(ctx, do, clients, length)
		calls = len(latencies)
		return latencies, err
	})
	if err != nil {
		return turns.Sample{}, err
	}
	last, err := do(ctx, 0)
	if before, _ := strconv.Atoi(first); err == nil && last != strconv.Itoa(before+calls+1) {
		err = fmt.Errorf("the counter went from %s to %s in %d calls", first, last, calls+1)
	}
	return sample, err
}

// load lets the clients make calls for a time, and returns the latency of each.
func load(ctx context.Context, do call, clients int, length time.Duration) ([]time.Duration, error) {
	var over atomic.Bool
	defer time.AfterFunc(length, func() { over.Store(true) }).Stop()
	latencies := make([][]time.Duration, clients)
	err := drive.Together(ctx, clients, func(ctx context.Context, i int) (err error) {
		for more := true; more; more = err == nil && !over.Load() {
			called := time.Now()
			_, err = do(ctx, i)
			latencies[i] = append(latencies[i], time.Since(called))
		}
		return err
	})
	return slices.Concat(latencies...), err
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

// Command ledger measures examples/ledger, for Tenet's own tests. README.md has
// the method and the results.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

func main() {
	gb := flag.Float64("gb", 0, "measure memory, restart and catch-up with this many GB of state, instead of throughput")
	duration := flag.Duration("time", 4*time.Second, "length of each load")
	profile := flag.String("cpuprofile", "", "write a CPU profile of Tenet's throughput runs to `prefix`.CLIENTS")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	dir, err := os.MkdirTemp("", "ledger")
	if err == nil && *gb > 0 {
		err = size(ctx, os.Stdout, dir, int64(*gb*1e9), *duration)
	} else if err == nil {
		err = speed(ctx, os.Stdout, dir, *duration, *profile)
	}
	stop()
	if err := errors.Join(err, os.RemoveAll(dir)); err != nil {
		log.Fatal(err)
	}
}

const accounts = 1000

func account(i int) string { return "account" + strconv.Itoa(i) }

// doer applies a command.
type doer func(ctx context.Context, command string) (string, error)

// result is the sorted latencies of a load, and its elapsed time.
type result struct {
	took    []time.Duration
	elapsed time.Duration
}

func (r result) rate() float64 { return float64(len(r.took)) / r.elapsed.Seconds() }

// ms returns a percentile in milliseconds.
func (r result) ms(percent int) float64 { return r.took[(len(r.took)-1)*percent/100].Seconds() * 1000 }

// load deposits 1 in random accounts until during returns. Each client has one
// call in flight.
func load(ctx context.Context, clients int, do doer, during func(context.Context) error) (result, error) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	took, start := make([][]time.Duration, clients), time.Now()
	err := drive.Together(ctx, clients+1, func(ctx context.Context, i int) error {
		if i == clients {
			defer stop()
			return during(ctx)
		}
		for len(took[i]) == 0 || running.Err() == nil {
			begin := time.Now()
			balance, err := do(ctx, "deposit "+account(rand.IntN(accounts))+" 1")
			if _, invalid := strconv.Atoi(balance); err != nil || invalid != nil {
				return errors.Join(fmt.Errorf("a deposit returned %q", balance), err)
			}
			took[i] = append(took[i], time.Since(begin))
		}
		return nil
	})
	r := result{elapsed: time.Since(start), took: slices.Concat(took...)}
	slices.Sort(r.took)
	return r, err
}

func lasting(d time.Duration) func(context.Context) error {
	return func(ctx context.Context) error { return drive.Sleep(ctx, d) }
}

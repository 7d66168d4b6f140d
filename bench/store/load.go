package main

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

const (
	// patience is how long a cluster may take to start, and a turn to end.
	patience = 3 * time.Minute
	// poll is how often a cluster that starts is asked for its leader.
	poll = 10 * time.Millisecond
)

// load is what clients do in a turn.
type load struct {
	clients int
	// call is made by each client, one after the other.
	call func(ctx context.Context, client int) error
	// finish, if it is not nil, waits for work that the calls have left behind. Its
	// time counts.
	finish func(ctx context.Context) error
	// rate, unless it is 0, is how many calls a second the clients offer together,
	// at random times. A client that is late catches up.
	rate float64
}

// sample is what a turn has measured.
type sample struct {
	calls       int
	took, cpu   time.Duration
	median, p99 time.Duration
}

func (s sample) rate() float64 { return float64(s.calls) / s.took.Seconds() }

// sampleColumns are the headings of sample.String.
var sampleColumns = []string{"per second", "median, ms", "p99, ms", "CPU per op, µs"}

func (s sample) String() string {
	return fmt.Sprintf("%.0f | %s | %s | %s", s.rate(), short(1e3*s.median.Seconds()), short(1e3*s.p99.Seconds()), short(1e6*s.cpu.Seconds()/float64(s.calls)))
}

// middle returns the turn with the median rate.
func middle(turns []sample) sample {
	slices.SortFunc(turns, func(a, b sample) int { return cmp.Compare(a.rate(), b.rate()) })
	return turns[len(turns)/2]
}

// measure runs all turns of a load, and returns the middle one.
func (b *bench) measure(ctx context.Context, l load) (_ sample, err error) {
	turns := make([]sample, b.turns)
	for i := 0; i < b.turns && err == nil; i++ {
		turns[i], err = l.run(ctx, b.turn)
	}
	return middle(turns), err
}

// run runs one turn. Each client makes at least one call, and calls that
// have begun are waited for.
func (l load) run(ctx context.Context, turn time.Duration) (sample, error) {
	began, used := time.Now(), drive.CPU()
	latencies, err := l.latencies(ctx, turn)
	return sampleOf(latencies, time.Since(began), drive.CPU()-used), err
}

// latencies runs one turn, and returns the latencies of each client.
func (l load) latencies(ctx context.Context, turn time.Duration) ([][]time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, turn+patience)
	defer cancel()
	latencies, began := make([][]time.Duration, l.clients), time.Now()
	err := drive.Together(ctx, l.clients, func(ctx context.Context, client int) (err error) {
		var mine []time.Duration
		for sent, due := time.Since(began), time.Duration(0); err == nil && (mine == nil || sent < turn); {
			if l.rate > 0 {
				if due += time.Duration(rand.ExpFloat64() * float64(l.clients) / l.rate * 1e9); due >= turn && mine != nil {
					break
				}
				time.Sleep(min(due, turn) - sent)
				sent = time.Since(began)
			}
			err = l.call(ctx, client)
			now := time.Since(began)
			mine, sent = append(mine, now-sent), now
		}
		latencies[client] = mine
		return err
	})
	if err == nil && l.finish != nil {
		err = l.finish(ctx)
	}
	return latencies, err
}

func sampleOf(latencies [][]time.Duration, took, cpu time.Duration) sample {
	all := slices.Concat(latencies...)
	slices.Sort(all)
	return sample{len(all), took, cpu, all[len(all)/2], all[len(all)*99/100]}
}

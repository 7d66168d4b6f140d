package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

const (
	valueBytes = 256
	// changes is how many puts each watcher is told.
	changes = 300
)

// noise is large enough that values taken from it do not compress.
var noise = sync.OnceValue(func() string {
	b := make([]byte, 8<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b) // it never fails
	return string(b)
})

func randomValue(size int) string { return noise()[rand.IntN(len(noise())-size):][:size] }

// keyOf returns keys of equal length, in the order of their numbers.
func keyOf(i int) string { return "keys/" + strconv.Itoa(1_000_000_000+i) }

// sample is what a load has measured. Latencies are those of successful requests.
type sample struct {
	latencies []time.Duration
	failures  []error
	took, cpu time.Duration
	// peak is the highest RSS of a server, in bytes.
	peak int64
}

func (s sample) rate() float64 { return float64(len(s.latencies)) / s.took.Seconds() }

// cpuPerOp is in microseconds.
func (s sample) cpuPerOp() float64 { return s.cpu.Seconds() * 1e6 / float64(len(s.latencies)) }

// p99 is in milliseconds.
func (s sample) p99() float64 {
	slices.Sort(s.latencies)
	return s.latencies[len(s.latencies)*99/100].Seconds() * 1e3
}

func put(ctx context.Context, c connection, n int) error {
	_, err := c.put(ctx, keyOf(n), randomValue(valueBytes))
	return err
}

func putLarge(ctx context.Context, c connection, n int) error {
	_, err := c.put(ctx, "large/"+strconv.Itoa(n%1000), randomValue(100<<10))
	return err
}

func get(ctx context.Context, c connection, n int) error {
	size, err := c.get(ctx, keyOf(n))
	if err == nil && size != valueBytes {
		err = fmt.Errorf("%s has %d bytes, expected %d", keyOf(n), size, valueBytes)
	}
	return err
}

func getRange(ctx context.Context, c connection, n int) error {
	const size = 100
	n = min(n, *keyCount-size)
	r, err := c.api().Get(ctx, keyOf(n), clientv3.WithRange(keyOf(n+size)))
	if err == nil && len(r.Kvs) != size {
		err = fmt.Errorf("the range from %s has %d keys, expected %d", keyOf(n), len(r.Kvs), size)
	}
	return err
}

type load func(ctx context.Context, conns []connection) (sample, error)

// repeat has clients make one request after the other, for random keys. Each client
// uses the connections in turn, so that all members get the same load.
func repeat(clients int, request func(ctx context.Context, c connection, key int) error) load {
	return func(ctx context.Context, conns []connection) (sample, error) {
		began, latencies, failures := time.Now(), make([][]time.Duration, clients), make([][]error, clients)
		err := drive.Together(ctx, clients, func(ctx context.Context, i int) error {
			for n := i; n == i || time.Since(began) < *duration && ctx.Err() == nil; n++ {
				sent := time.Now()
				if err := request(ctx, conns[n%len(conns)], rand.IntN(*keyCount)); err != nil {
					failures[i] = append(failures[i], err)
				} else {
					latencies[i] = append(latencies[i], time.Since(sent))
				}
			}
			return nil
		})
		got := sample{took: time.Since(began), latencies: slices.Concat(latencies...), failures: slices.Concat(failures...)}
		if len(got.latencies) == 0 {
			return got, got.failures[0]
		}
		return got, err
	}
}

// inRounds repeats a load of a fixed size for the duration of a run.
func inRounds(round load) load {
	return func(ctx context.Context, conns []connection) (sum sample, err error) {
		for sum.took == 0 || sum.took < *duration {
			got, err := round(ctx, conns)
			if err != nil {
				return sample{}, err
			}
			sum.took += got.took
			sum.latencies = append(sum.latencies, got.latencies...)
		}
		return sum, nil
	}
}

// events is the load of watchers that are spread over the given number of streams.
// Each connection has its own streams, so there are never fewer than connections.
func events(watchers, streams int) load {
	return inRounds(func(ctx context.Context, conns []connection) (sample, error) {
		return fanOut(ctx, conns, watchers, streams)
	})
}

// fanOut puts one key again and again, and measures from the start of each put
// until each watcher is told. Watchers are ready when they are told a first put.
func fanOut(ctx context.Context, conns []connection, watchers, streams int) (sample, error) {
	value := randomValue(valueBytes)
	first, err := conns[0].put(ctx, "watched", value)
	if err != nil {
		return sample{}, err
	}
	var sent [changes]atomic.Pointer[time.Time]
	ready, latencies := make(chan struct{}, watchers), make([][]time.Duration, watchers)
	write := func(ctx context.Context) (err error) {
		for range watchers {
			select {
			case <-ready:
			case <-ctx.Done():
			}
		}
		for i := 0; i < changes && err == nil; i++ {
			sent[i].Store(new(time.Now()))
			_, err = conns[i%len(conns)].put(ctx, "watched", value)
		}
		return err
	}
	err = drive.Together(ctx, watchers+1, func(ctx context.Context, i int) error {
		if i == watchers {
			return write(ctx)
		}
		ctx, end := context.WithCancel(ctx)
		defer end()
		// etcd's client opens one stream for all watchers with equal metadata.
		ctx = metadata.AppendToOutgoingContext(ctx, "stream", strconv.Itoa(i%streams))
		err := conns[i%len(conns)].watch(ctx, "watched", first, func(revision int64) {
			switch n := len(latencies[i]); revision {
			case first:
				ready <- struct{}{}
			case first + 1 + int64(n):
				latencies[i] = append(latencies[i], time.Since(*sent[n].Load()))
			}
			if revision == first+changes {
				end()
			}
		})
		if len(latencies[i]) < changes {
			return fmt.Errorf("a watcher was told %d of %d changes in their order: %w", len(latencies[i]), changes, err)
		}
		return nil
	})
	if err != nil {
		return sample{}, err
	}
	return sample{took: time.Since(*sent[0].Load()), latencies: slices.Concat(latencies...)}, nil
}

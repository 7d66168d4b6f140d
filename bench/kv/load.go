package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

const (
	keyCount = 1024
	watchers = 1000
	// changes is how many puts each watcher is told.
	changes = 300
)

var value = strings.Repeat("v", 256)

func keyOf(i int) string { return "keys/" + strconv.Itoa(i) }

// sample is what a load has measured.
type sample struct {
	latencies []time.Duration
	took, cpu time.Duration
}

func (s sample) rate() float64 { return float64(len(s.latencies)) / s.took.Seconds() }

// cpuPerOp is in seconds.
func (s sample) cpuPerOp() float64 { return s.cpu.Seconds() / float64(len(s.latencies)) }

func (s sample) p99() time.Duration {
	slices.Sort(s.latencies)
	return s.latencies[len(s.latencies)*99/100]
}

func put(ctx context.Context, c connection, key string) error {
	_, err := c.put(ctx, key, value)
	return err
}

func get(ctx context.Context, c connection, key string) error {
	size, err := c.get(ctx, key)
	if err == nil && size != len(value) {
		err = fmt.Errorf("%s has %d bytes, expected %d", key, size, len(value))
	}
	return err
}

type load func(ctx context.Context, conns []connection) (sample, error)

// repeat has clients make one request after the other, for random keys.
func repeat(clients int, request func(context.Context, connection, string) error) load {
	return func(ctx context.Context, conns []connection) (sample, error) {
		began, latencies := time.Now(), make([][]time.Duration, clients)
		err := drive.Together(ctx, clients, func(ctx context.Context, i int) (err error) {
			for err == nil && (latencies[i] == nil || time.Since(began) < *duration) {
				sent := time.Now()
				err = request(ctx, conns[i%len(conns)], keyOf(rand.IntN(keyCount)))
				latencies[i] = append(latencies[i], time.Since(sent))
			}
			return err
		})
		return sample{took: time.Since(began), latencies: slices.Concat(latencies...)}, err
	}
}

// fanOut puts one key again and again, and measures from the start of each put
// until each watcher is told. Watchers are ready when they are told a first put.
func fanOut(ctx context.Context, conns []connection) (sample, error) {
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
			err = put(ctx, conns[0], "watched")
		}
		return err
	}
	err = drive.Together(ctx, watchers+1, func(ctx context.Context, i int) error {
		if i == watchers {
			return write(ctx)
		}
		ctx, end := context.WithCancel(ctx)
		defer end()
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

// recovery kills the leader, and measures until a client of a follower has put a
// key. It tries each 100 ms, since etcd drops what was sent to the dead leader.
func recovery(ctx context.Context, s *system) (_ time.Duration, err error) {
	leader, err := s.cluster.leader(ctx)
	if err != nil {
		return 0, err
	}
	conn, err := s.dial(ctx, s.cluster, (leader+1)%nodes)
	if err != nil {
		return 0, err
	}
	defer func() { _ = conn.Close() }()
	if err := put(ctx, conn, "a"); err != nil {
		return 0, err
	}
	began := time.Now()
	s.cluster.kill(leader)
	for ctx.Err() == nil && time.Since(began) < time.Minute {
		attempt, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
		err = put(attempt, conn, "a")
		cancel()
		if took := time.Since(began); err == nil {
			return took, s.cluster.start(ctx, leader)
		}
	}
	return 0, fmt.Errorf("no put succeeds: %w", err)
}
